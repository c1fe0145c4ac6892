using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Cli.Mk.Mysteries.Cases;

internal sealed class MisspelledFlag() : Mystery("routine-change", Grade.Hard, "Nothing new starts anywhere")
{
    private const string Right = "--leader-elect-retry-period";
    private const string Wrong = "--leader-elect-retry-peroid";
    private const string Manifest = "/etc/kubernetes/manifests/kube-scheduler.yaml";

    public override Story Tell(Cast cast) => new()
    {
        Report = $"""
            `{cast.App}` in the namespace `{cast.Namespace}` does not start, and other teams say the same about their new pods. What was
            already running is fine. The platform team says that last night's change was routine.
            """,
        Hints =
        [
            "How far do the new pods get, and which component is responsible for the next step?",
            "See `kubectl get pods -n kube-system`. Then run `crictl ps -a` and `crictl logs ID` in `mk ssh control-plane-1`.",
            $"`{Manifest}` has the misspelled flag `{Wrong}`. Correct it on every node of the control plane.",
        ],
        Cause = """
            A script changed the scheduler's manifest on all nodes of the control plane at once, with a typo. Each kubelet replaced its
            static pod, and each new scheduler refused the flag. The pods in the API only mirror these files, so editing or deleting them
            does not help. Change one node at a time, and wait until it is healthy.
            """,
        Investigation =
        [
            "kubectl get pods -n kube-system -l component=kube-scheduler",
            "mk ssh control-plane-1 -- 'crictl logs $(crictl ps -a -q --name scheduler | head -1)'",
        ],
        Repair =
        [
            .. Enumerable.Range(1, cast.ControlPlane.Count(name => name.StartsWith("scheduler-", StringComparison.Ordinal)))
                .Select(n => $"mk ssh control-plane-{n} -- sed -i s/peroid/period/ {Manifest}"),
        ],
    };

    public override string? Needs(ClusterSpec spec) => spec.HasStaticPods ? null
        : "the layout of kubeadm; after `mk down`, start a second cluster with `mk up --layout kubeadm --state DIR`";

    public override async Task BreakAsync(Scene scene)
    {
        var paths = scene.Cluster.Paths;
        foreach (var pod in Pods(scene))
        {
            var text = await File.ReadAllTextAsync(pod.Manifest(paths), scene.CancellationToken);
            scene.Keep(pod.PodName, text);
            Replace(scene, pod, text.Replace(Right, Wrong, StringComparison.Ordinal));
        }

        await scene.UntilAsync(async () => !scene.Processes(ProcessKind.Scheduler).Any(p => p.IsRunning)
            && (await scene.ListAsync<Pod>(StaticPod.Namespace)).Count(IsCrashing) == Pods(scene).Count());
        await scene.DeployAsync(App(scene));
        await scene.UntilAsync(async () => (await scene.PodsAsync()).Count == 2);
    }

    public override async Task<string?> CheckAsync(Scene scene) =>
        await scene.CheckAsync(App(scene)) ?? await scene.CheckProcessesAsync(ProcessKind.Scheduler);

    /// <summary>A scheduler that is not running is started from the manifest that is put aside here, which keeps the user's own changes.
    /// </summary>
    public override async Task RestoreMachineAsync(Scene scene)
    {
        var paths = scene.Cluster.Paths;
        foreach (var process in scene.Processes(ProcessKind.Scheduler))
        {
            var pod = process.Spec.StaticPod!;
            if (scene.Kept(pod.PodName) is not { } text) continue;
            if (!process.IsRunning || RegularFiles.ReadEnd(pod.Manifest(paths)) != text)
            {
                await process.StopAsync(scene.CancellationToken);
                File.Delete(pod.EditedManifest(paths));
                if (text != RegularFiles.ReadEnd(pod.PlannedManifest(paths))) RegularFiles.Replace(pod.EditedManifest(paths), text);
            }

            // A later `mk up` may plan another image.
            scene.Forget(pod.PodName);
        }
    }

    private static bool IsCrashing(Pod pod) =>
        pod.Restarts > 0 && pod.Spec!.Containers![0].Command?.Any(word => word.StartsWith(Wrong, StringComparison.Ordinal)) == true;

    /// <summary>The file is written outside the folder of manifests, where the kubelet would take it for another pod.</summary>
    private static void Replace(Scene scene, StaticPod pod, string text)
    {
        var temporary = pod.PlannedManifest(scene.Cluster.Paths) + ".new";
        File.WriteAllText(temporary, text);
        File.Move(temporary, pod.Manifest(scene.Cluster.Paths), overwrite: true);
    }

    private static IEnumerable<StaticPod> Pods(Scene scene) => scene.Processes(ProcessKind.Scheduler).Select(p => p.Spec.StaticPod!);

    private static Deployment App(Scene scene) => Workloads.Web(scene.Cast.App, 2);
}
