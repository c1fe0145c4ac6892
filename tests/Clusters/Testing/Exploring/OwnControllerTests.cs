using System.Diagnostics;

namespace MiniKube.Testing.Tests.Exploring;

/// <summary>Searches our controller manager, as the operator of a cluster that has no controllers. The release tests try a part of the
/// faults. <c>MK_SEARCH_ONLY='*'</c> tries all, and <c>MK_SEARCH_PROGRAM</c> names kube-controller-manager for a comparison.</summary>
[Trait("Part", "long")]
public sealed class OwnControllerTests(ITestOutputHelper output)
{
    private static readonly string[] ShortForm = ["crash after create *", "operator down *"];

    [Fact]
    public Task A_rollout_and_a_deletion() => SearchAsync("deployment-controller,replicaset-controller,garbage-collector-controller",
        "delete replicasets.apps", Apply(Deployment("one")), Apply(Deployment("two")), Delete("deployment/web"));

    [Fact]
    public Task A_job_that_completes_and_is_deleted() => SearchAsync("job-controller,garbage-collector-controller", "delete pods",
        Apply("""
            apiVersion: batch/v1
            kind: Job
            metadata: {name: work}
            spec:
              completions: 2
              template: {spec: {restartPolicy: Never, containers: [{name: work, image: work}]}}
            """),
        Delete("job/work"));

    [Fact]
    public Task A_stateful_set_with_claims_that_shrinks() => SearchAsync(
        "statefulset-controller,persistentvolume-binder-controller,persistentvolume-protection-controller,"
            + "persistentvolumeclaim-protection-controller,garbage-collector-controller",
        "delete persistentvolumeclaims", Apply(StatefulSet(replicas: 2)), Apply(StatefulSet(replicas: 1)));

    [Fact]
    public Task A_namespace_that_is_deleted_with_its_objects() => SearchAsync("namespace-controller,daemonset-controller",
        "update namespaces/finalize",
        Apply("""
            {apiVersion: v1, kind: Namespace, metadata: {name: shop}}
            ---
            {apiVersion: v1, kind: ServiceAccount, metadata: {name: default, namespace: shop}}
            ---
            apiVersion: apps/v1
            kind: DaemonSet
            metadata: {name: agent, namespace: shop}
            spec:
              selector: {matchLabels: {app: agent}}
              template: {metadata: {labels: {app: agent}}, spec: {containers: [{name: agent, image: agent}]}}
            """),
        Delete("namespace/shop"));

    private static string Deployment(string image) => $$"""
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web}
        spec:
          selector: {matchLabels: {app: web} }
          template: {metadata: {labels: {app: web} }, spec: {containers: [{name: web, image: {{image}} }]} }
        """;

    private static string StatefulSet(int replicas) => $$"""
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: {name: db}
        spec:
          replicas: {{replicas}}
          persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}
          selector: {matchLabels: {app: db} }
          template: {metadata: {labels: {app: db} }, spec: {containers: [{name: db, image: db}]} }
          volumeClaimTemplates:
          - {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi} } } }
        """;

    /// <summary>The first claim gets the smaller volume in every run.</summary>
    private static string Volume(int size) => $$"""
        apiVersion: v1
        kind: PersistentVolume
        metadata: {name: disk-{{size}} }
        spec: {accessModes: [ReadWriteOnce], capacity: {storage: {{size}}Gi}, hostPath: {path: /disk-{{size}} } }
        """;

    private static Func<TestCluster, CancellationToken, Task> Apply(string manifest) => (run, stop) => run.ApplyAsync(manifest, null, stop);

    private static Func<TestCluster, CancellationToken, Task> Delete(string name) => (run, stop) => run.DeleteAsync(name, null, stop);

    /// <param name="lastWork">A write that shows that the controllers have got to the end of the scenario.</param>
    private async Task SearchAsync(string controllers, string lastWork, params Func<TestCluster, CancellationToken, Task>[] steps)
    {
        await using var cluster = await TestCluster.StartAsync(Clusters.Whole with { Controllers = [] });
        await cluster.ApplyAsync("{apiVersion: v1, kind: ServiceAccount, metadata: {name: default}}");
        await cluster.ApplyAsync($"{Volume(1)}\n---\n{Volume(2)}");
        var program = Environment.GetEnvironmentVariable("MK_SEARCH_PROGRAM") ?? TestedPrograms.PathOf("mk-controller-manager");
        var manager = TestOperator.FromCommand(kubeconfig => new ProcessStartInfo(program,
            [$"--kubeconfig={kubeconfig}", $"--controllers={controllers}", "--leader-elect=false", "--secure-port=0"]));
        var options = new ExploreOptions
        {
            MoreOnly = Environment.GetEnvironmentVariable("MK_SEARCH_ONLY") is { } only ? [only] : ShortForm,

            // A StatefulSet that shrinks before its second pod is made rightly leaves the second volume unused.
            Skip = ["next edit right after create controllerrevisions.apps *"],

            // As in Kubernetes, the deletion of a namespace begins after five seconds.
            Patience = TimeSpan.FromSeconds(8),
            Timeout = TimeSpan.FromMinutes(5),
        };

        var result = await cluster.ExploreAsync(manager, async (run, stop) =>
        {
            foreach (var (index, step) in steps.Index())
            {
                if (index > 0) await run.WaitBetweenStepsAsync(stop);
                await step(run, stop);
            }
        }, options);

        output.WriteLine(result.ToString());
        result.ThrowIfFound();
        Assert.Contains(result.GoodRun.Writes, write => write.Text.StartsWith(lastWork, StringComparison.Ordinal));
    }
}
