using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Doctor;
using MiniKube.Cli.Mk.Doctor.Checks;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Observation.Checkups;

namespace MiniKube.Mk.Tests;

/// <summary>What the doctor reports without knowing its cause. The time is 12:00.</summary>
public sealed partial class DoctorTests
{
    [Theory]
    [InlineData("Evicted", "11:59:50", true)]
    [InlineData("OutOfcpu", "11:59:50", true)]
    [InlineData("UnexpectedAdmissionError", "11:59:50", true)]
    [InlineData("Evicted", "11:50:00", false)]
    public void An_eviction_is_seen_although_the_Node_shows_nothing_and_the_pod_is_gone(string reason, string time, bool isReported)
    {
        var facts = Healthy with { Api = new ApiFacts { Warnings = [Warning("Pod", reason, count: 1, time, time)] } };
        if (isReported) BothSay("✗ the node node-1 has evicted or refused pods in the last two minutes: shop/a", facts);
        else Assert.Empty(Find(facts));
    }

    [Theory]
    [InlineData(5, "11:58:00", "11:59:50", true)]
    [InlineData(2, "11:58:00", "11:59:50", false)]
    [InlineData(9, "11:59:30", "11:59:50", false)]
    [InlineData(20, "11:50:00", "11:55:00", false)]
    [InlineData(4, "11:20:00", "11:50:00", true)]
    public void A_warning_counts_while_it_repeats(int count, string first, string last, bool isReported)
    {
        var facts = Healthy with { Api = new ApiFacts { Warnings = [Warning("Service", "NeverHeardOf", count, first, last)] } };
        if (isReported) Says("! warnings repeat (NeverHeardOf): Service shop/a", facts);
        else Assert.Empty(Find(facts));
    }

    [Theory]
    [InlineData(3, "Error", "11:59:30", true)]
    [InlineData(1, "OOMKilled", "11:59:30", true)]
    [InlineData(1, "Error", "11:59:30", false)]
    [InlineData(3, "Unknown", "11:59:30", false)]
    [InlineData(3, "Error", "11:45:00", true)]
    [InlineData(3, "Error", "11:31:00", false)]
    public void A_container_counts_until_it_has_outlived_its_last_run(int restarts, string reason, string end, bool isReported)
    {
        var pod = Parse<Pod>($$"""
            metadata: {name: a, namespace: kube-system}
            status:
              phase: Running
              conditions: [{type: Ready, status: "True"}]
              containerStatuses:
              - name: c
                restartCount: {{restarts}}
                state: {running: {startedAt: {{At(end)}} } }
                lastState: {terminated: {reason: {{reason}}, exitCode: 1, startedAt: {{At("11:30:00")}}, finishedAt: {{At(end)}} } }
            """);
        var facts = Healthy with { Api = new ApiFacts { Pods = [pod] } };
        if (isReported) BothSay($"✗ containers keep ending ({reason}): kube-system/a ({restarts} restarts)", facts);
        else Assert.Empty(Find(facts));
    }

    [Fact]
    public void A_limit_counts_for_two_minutes()
    {
        const string Metrics = """
            minikube_limit_last_reached_age_seconds{limit="requests-per-user"} 30
            minikube_limit_last_reached_age_seconds{limit="watches-per-user"} 3000

            """;
        var facts = Healthy with { Limits = [.. ReachedLimit.In("apiserver-2", Metrics)] };
        Finds("MiniKube's limit requests-per-user has acted in apiserver-2", facts);
        Assert.False(StatusCommand.Describe(facts, hidesReasons: false).IsHealthy);
    }

    [Fact]
    public void The_report_begins_with_the_harm_and_counts_what_has_passed()
    {
        var facts = Healthy with { ProvenBackup = null, PodStarts = [new("node-1"), new("node-2", "No such plugin.")] };

        var text = Diagnosis.Text(Examination.Of(facts));

        Assert.StartsWith("✗ a new pod does not start on node-2\n    No such plugin. No check knows the cause.\n", text,
            StringComparison.Ordinal);
        Assert.Matches(@"^✓ \d+ checks have passed", Assert.Single(text.Split('\n'), line => line.StartsWith('✓')));
    }

    [Fact]
    public void A_node_on_which_no_pod_was_tried_does_not_pass() => Says("? a new pod starts on each node (not tried on node-2: full)",
        Healthy with { PodStarts = [new("node-1"), new("node-2", Obstacle: "full")] });

    [Theory]
    [InlineData("srv-data.mount", "sudo systemctl restart 'srv-data.mount'")]
    [InlineData("a'; reboot", "sudo systemctl restart UNIT")]
    public void A_failed_unit_is_named_with_its_machine(string unit, string fix)
    {
        var finding = Assert.Single(SymptomChecks.NoUnitHasFailed(Examined(new Checkup { FailedUnits = [unit] })));
        Assert.Equal($"the unit {unit} has failed on m2", finding.Title);
        Assert.EndsWith(fix, finding.Fix, StringComparison.Ordinal);
    }

    [Fact]
    public void The_advice_for_a_full_disk_names_the_claim_that_fills_it()
    {
        var disk = new DiskReport("/", DiskState.Full) { Largest = "/v/m2/pvc-db/wal", LargestBytes = 3L << 30 };
        var volume = Parse<PersistentVolume>("{spec: {local: {path: /v/m2/pvc-db}, claimRef: {namespace: shop, name: db}}}");
        var facts = Examined(new Checkup { Disks = [disk] }) with { Api = new ApiFacts { Volumes = [volume] } };

        var finding = Assert.Single(DiskChecks.TakeWrites(facts));
        Assert.Equal("the disk of m2 at / is full", finding.Title);
        Assert.EndsWith("the claim shop/db, or enlarge the disk; /v/m2/pvc-db/wal takes 3.0 GiB", finding.Fix, StringComparison.Ordinal);
    }

    private static Facts Examined(Checkup checkup) => Healthy with { Checkups = new Dictionary<string, Checkup?> { ["m2"] = checkup } };

    private static string At(string time) => $"'2026-05-01T{time}Z'";

    private static Event Warning(string kind, string reason, int count, string first, string last) => Parse<Event>($$"""
        metadata: {name: a.1, namespace: shop}
        involvedObject: {kind: {{kind}}, namespace: shop, name: a, uid: u1}
        source: {host: node-1}
        reason: {{reason}}
        count: {{count}}
        firstTimestamp: {{At(first)}}
        lastTimestamp: {{At(last)}}
        """);
}
