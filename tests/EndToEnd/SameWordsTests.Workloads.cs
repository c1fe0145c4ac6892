using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

public sealed partial class SameWordsTests
{
    /// <summary>Kinds that the example does not have. They start no pods, so that nothing changes between the two commands.</summary>
    private const string Workloads = """
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: {name: words}
        spec:
          serviceName: words
          replicas: 0
          selector: {matchLabels: {app: words}}
          template:
            metadata: {labels: {app: words}}
            spec: {containers: [{name: words, image: "mk-web:1"}]}
          volumeClaimTemplates:
          - metadata: {name: data}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Mi}}}
        ---
        apiVersion: batch/v1
        kind: CronJob
        metadata: {name: words}
        spec:
          schedule: "@daily"
          suspend: true
          jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: words, image: "mk-web:1"}]}}}}
        ---
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: words}
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Mi}}}
        """;

    [Fact]
    public async Task Other_workloads_are_shown_as_kubectl_shows_them()
    {
        await cluster.EnsureHealthyAsync();
        try
        {
            (await cluster.KubectlAsync("create -f -", Workloads)).MustSucceed();
            (await cluster.KubectlAsync("rollout status sts/words --timeout=300s")).MustSucceed();
            await CompareAsync("""
                describe sts words
                describe cronjob words
                describe pvc words
                rollout status sts/words
                rollout history sts/words
                rollout pause sts/words
                rollout undo sts/words --to-revision=77
                """);
        }
        finally
        {
            await cluster.KubectlAsync("delete --ignore-not-found -f -", Workloads);
        }
    }
}
