using MiniKube.Cli.Mk.Doctor;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Rbac;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Mk.Tests;

/// <summary>Each test changes one fact of a healthy cluster.</summary>
public sealed class DoctorTests
{
    private static readonly DateTimeOffset Now = new(2026, 5, 1, 12, 0, 0, TimeSpan.Zero);

    private static readonly Facts Healthy = new()
    {
        Now = Now,
        Processes = Processes(new ClusterSpec()),
        Certificates = new Dictionary<string, DateTimeOffset> { ["apiserver"] = Now.AddDays(300) },
        ProvenBackup = Now.AddHours(-1),
        DiskWrites = new Dictionary<string, TimeSpan> { ["store-1"] = TimeSpan.FromMilliseconds(4) },
        Machine = new MachineFacts { DiskBytes = 100, FreeDiskBytes = 60, Limits = new Dictionary<string, long> { ["nofile"] = 20_000 } },
        Api = new ApiFacts(),
    };

    [Fact]
    public void Nothing_is_wrong_with_a_healthy_cluster() => Assert.Empty(Find(Healthy));

    [Fact]
    public void A_store_without_a_majority_is_named_first()
    {
        var facts = Healthy with
        {
            Api = null,
            ApiFailure = "connection refused",
            Processes = [.. Healthy.Processes.Select(p => p.Process.Name switch
            {
                "store-1" => p with { State = "stopped", Reason = "not running" },
                "store-3" => p with { State = "paused", Reason = "paused" },
                _ => p,
            })],
        };
        var finding = Find(facts)[0];
        Assert.Equal("the control plane is frozen: only 1 of 3 store members are running", finding.Title);
        Assert.Equal("mk start store-1 && mk resume store-3", finding.Fix);
        Assert.Contains(Find(facts), f => f.Title == "the API does not respond: connection refused");
    }

    [Fact]
    public void Single_processes_are_a_risk() => Assert.Equal(
        ["mk down --wipe && mk up --stores 3", "mk up --apiservers 2", "mk up --schedulers 2"],
        Find(Healthy with { Processes = Processes(new ClusterSpec { Stores = 1, ApiServers = 1, Schedulers = 1 }) })
            .Select(f => f.Fix).Order(StringComparer.Ordinal));

    [Fact]
    public void Data_is_at_risk_without_a_recent_backup_space_and_speed()
    {
        Finds("there is no backup that has been restored successfully", Healthy with { ProvenBackup = null });
        Finds("the last proven backup is 10 hours old", Healthy with { ProvenBackup = Now.AddHours(-10) });
        Finds("the disk of the cluster is 75% full", Healthy with { Machine = Healthy.Machine with { FreeDiskBytes = 25 } });
        Finds("the disk of store-2 needs 200 ms for a write",
            Healthy with { DiskWrites = new Dictionary<string, TimeSpan> { ["store-2"] = TimeSpan.FromMilliseconds(200) } });
    }

    [Theory]
    [InlineData(-1, "1 certificates have expired")]
    [InlineData(20, "1 certificates expire within 20 days, first apiserver")]
    public void Certificates_are_renewed_thirty_days_ahead(int days, string title) =>
        Finds(title, Healthy with { Certificates = new Dictionary<string, DateTimeOffset> { ["apiserver"] = Now.AddDays(days) } });

    [Fact]
    public void An_administrator_by_default_is_found() => Finds(
        "ClusterRoleBinding oops makes the default service account of shop an administrator",
        Healthy with
        {
            Api = new ApiFacts
            {
                ClusterRoleBindings =
                [
                    new ClusterRoleBinding
                    {
                        Metadata = new ObjectMeta { Name = "oops" },
                        RoleRef = new RoleRef { Kind = "ClusterRole", Name = "cluster-admin" },
                        Subjects = [new Subject { Kind = "ServiceAccount", Name = "default", Namespace = "shop" }],
                    },
                ],
            },
        });

    [Theory]
    [InlineData("db.password", "hunter2", true)]
    [InlineData("API_KEY", "abc", true)]
    [InlineData("app.properties", "user=x\ndb.password = hunter2\n", true)]
    [InlineData("app.yaml", "password: ${DB_PASSWORD}", false)]
    [InlineData("app.yaml", "password: /etc/secrets/password", false)]
    [InlineData("app.yaml", "password:\n  secretKeyRef: db", false)]
    [InlineData("password-policy", "long", false)]
    [InlineData("greeting", "Hello", false)]
    public void Passwords_in_ConfigMaps_are_found(string key, string value, bool isFound)
    {
        var map = new ConfigMap
        {
            Metadata = new ObjectMeta { Name = "app", Namespace = "shop" },
            Data = new Dictionary<string, string> { [key] = value },
        };
        Assert.Equal(isFound, Find(Healthy with { Api = new ApiFacts { ConfigMaps = [map] } }).Count == 1);
    }

    [Fact]
    public void Secrets_need_a_key_or_an_encrypted_disk()
    {
        var facts = Healthy with { Api = new ApiFacts { UnencryptedSecrets = 2 } };
        Finds("Secrets are stored without encryption: 2", facts);
        Finds("Stored objects cannot be decrypted: 1", Healthy with { Api = new ApiFacts { UndecryptableObjects = 1 } });
        Assert.Empty(Find(facts with { Machine = facts.Machine with { IsDiskEncrypted = true } }));
    }

    [Fact]
    public void Pods_without_requests_are_found_except_those_of_the_system()
    {
        Pod[] pods = [Pod("shop", "a"), Pod("kube-system", "b"), Pod("shop", "c", "cpu", "memory"), Pod("shop", "d", "cpu")];
        Finds("2 pods do not request CPU and memory: shop/a, shop/d", Healthy with { Api = new ApiFacts { Pods = pods } });
    }

    [Fact]
    public void Missing_kernel_features_and_low_limits_are_found()
    {
        Finds("the kernel has no br_netfilter",
            Healthy with { Machine = Healthy.Machine with { MissingKernelFeatures = ["br_netfilter"] } });
        Finds("nofile is 1024, less than 8192",
            Healthy with { Machine = Healthy.Machine with { Limits = new Dictionary<string, long> { ["nofile"] = 1024 } } });
    }

    private static Pod Pod(string ns, string name, params string[] requests) => new()
    {
        Metadata = new ObjectMeta { Name = name, Namespace = ns },
        Spec = new PodSpec
        {
            Containers =
            [
                new Container
                {
                    Name = "c",
                    Resources = new ResourceRequirements { Requests = requests.ToDictionary(r => r, _ => Quantity.Parse("1")) },
                },
            ],
        },
    };

    private static IReadOnlyList<ProcessStatus> Processes(ClusterSpec spec) =>
        [.. ClusterLayout.Plan(spec, new ClusterPaths("/x")).Select(p => new ProcessStatus { Process = p, State = "running" })];

    private static List<Finding> Find(Facts facts) => [.. Examination.Of(facts).SelectMany(r => r.Findings)];

    private static void Finds(string title, Facts facts) => Assert.Equal([title], Find(facts).Select(f => f.Title));
}
