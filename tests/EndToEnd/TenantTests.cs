using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>The namespace in deploy/examples/tenant.yaml.</summary>
[Collection(ClusterCollection.Name)]
public sealed class TenantTests(LocalClusterFixture cluster) : IAsyncLifetime
{
    private const string AsTenant = "--as ann --as-group tenant-a -n tenant-a";
    private const string LongGrace = "a grace period must not exceed";
    private static readonly string Example = $"{LocalClusterFixture.Root}/deploy/examples/tenant.yaml";
    private static readonly string Sandbox = $"{LocalClusterFixture.Root}/deploy/examples/tenant-sandbox.yaml";

    public async ValueTask InitializeAsync()
    {
        await cluster.EnsureHealthyAsync();
        (await cluster.MkAsync("up --multi-tenant")).MustSucceed();
    }

    public async ValueTask DisposeAsync() => (await cluster.MkAsync("up --multi-tenant=false")).MustSucceed();

    [Fact]
    public async Task A_tenant_runs_a_pod_but_cannot_lift_its_restrictions_or_fill_the_disk()
    {
        (await cluster.KubectlAsync($"apply -f {Example}")).MustSucceed();
        await ExpectAsync("delete networkpolicy isolated --dry-run=server", "only administrators");
        await ExpectAsync("create --dry-run=server -f -", "runAsUser must be 10001", Pod(user: 1000));
        await ExpectAsync("create --dry-run=server -f -", "hostUsers must not be false", Pod(user: 10001) + "\n  hostUsers: false");
        await ExpectAsync("run root --image busybox:1.35 --dry-run=server", "violates PodSecurity");
        await ExpectAsync("create service nodeport open --tcp 80 --dry-run=server", "exceeded quota");
        await ExpectAsync("create --dry-run=server -f -", "requests.memory=3Gi",
            Pod(user: 10001) + "\n  resources: {requests: {memory: 3Gi}}");
        await ExpectAsync($"apply -f {LocalClusterFixture.Root}/deploy/examples/tenant-web.yaml", "service/web");
        await ExpectAsync("create -f -", "created", Pod(user: 10001));
        await ExpectAsync("create --dry-run=server -f -", LongGrace, Pod(user: 10001) + "\n  terminationGracePeriodSeconds: 301");
        await ExpectAsync("delete pod writer --grace-period=301 --dry-run=server", LongGrace);
        await ExpectAsync("create --raw /api/v1/namespaces/tenant-a/pods/writer/eviction?dryRun=All -f -", LongGrace,
            """{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"writer"},"deleteOptions":{"gracePeriodSeconds":301}}""");
        await ExpectAsync("exec writer -- busybox nslookup kubernetes.default.svc.cluster.local", "Address: 10.96.0.1\n");
        await ExpectAsync("exec writer -- busybox timeout 5 busybox wget -S -O- web", "200 OK");

        // The default limit is 256Mi.
        var sizes = await cluster.KubectlAsync($"{AsTenant} exec writer -- busybox stat -fc %b / /data /etc/hosts /dev/termination-log");
        var blocks = Assert.Single(sizes.MustSucceed().Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Distinct());
        Assert.InRange(long.Parse(blocks, provider: null) * 4096, 256 << 20, 304 << 20);
        await cluster.KubectlAsync($"{AsTenant} exec writer -- busybox fallocate -l 1G /proc/1/fd/3");
        await ExpectAsync("get pod writer -o jsonpath={.status.message}", "exceeds the total limit of containers 256Mi");

        (await cluster.KubectlAsync($"apply -f {Sandbox}")).MustSucceed();
        var another = Pod(user: 10001).Replace("writer", "another", StringComparison.Ordinal);
        await ExpectAsync("create --dry-run=server -f - -o jsonpath={..runtimeClassName}/{..overhead.memory}", "gvisor/32Mi", another);
        (await cluster.KubectlAsync("create -f -",
            "apiVersion: node.k8s.io/v1\nkind: RuntimeClass\nmetadata: {name: crun}\nhandler: crun")).MustSucceed();
        await ExpectAsync("create --dry-run=server -f -", "runtimeClassName must be gvisor", another + "\n  runtimeClassName: crun");
        (await cluster.KubectlAsync("delete runtimeclass crun")).MustSucceed();

        (await cluster.KubectlAsync("delete namespace tenant-a --timeout=300s")).MustSucceed();
        (await cluster.KubectlAsync($"delete --ignore-not-found -f {Example} -f {Sandbox}")).MustSucceed();
    }

    private Task ExpectAsync(string command, string text, string? input = null) => Shell.UntilAsync(text, async () =>
    {
        var result = await cluster.KubectlAsync($"{AsTenant} {command}", input);
        return ((result.Output + result.Error).Contains(text, StringComparison.Ordinal), result.Output + result.Error);
    });

    private static string Pod(int user) => $$$"""
        apiVersion: v1
        kind: Pod
        metadata: {name: writer}
        spec:
          securityContext: {runAsNonRoot: true, runAsUser: {{{user}}}, seccompProfile: {type: RuntimeDefault}}
          volumes: [{name: data, emptyDir: {}}]
          containers:
          - name: main
            image: busybox:1.35
            command: [sh, -c, "exec 3>/data/deleted; rm /data/deleted; exec sleep 1000"]
            securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
            volumeMounts: [{name: data, mountPath: /data, subPath: part}]
        """;
}
