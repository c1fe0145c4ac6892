using MiniKube.Cli.Mk.Doctor.Checks;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Images;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Doctor;

/// <param name="Failure">Why the pod has not started; null if it has, or was not tried.</param>
/// <param name="Obstacle">Why it was not tried; null if it was.</param>
internal sealed record PodStart(string Node, string? Failure = null, string? Obstacle = null);

/// <summary>Starts a pod on each node, and deletes it again. That shows any cause for which new pods fail there, known or not.</summary>
internal sealed class PodTrial(KubeClient client, TimeProvider time)
{
    public const string Label = "mk.dev/doctor";

    private const string NamePrefix = "mk-doctor-";

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>A kubelet tries again after a warning, so it gets this long to succeed.</summary>
    private static readonly TimeSpan LimitAfterWarning = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    public static async Task<IReadOnlyList<PodStart>> RunAsync(LocalCluster cluster, Facts facts, TimeProvider time,
        CancellationToken cancellationToken)
    {
        await using var client = cluster.Connect();
        var trial = new PodTrial(client, time);
        var leftovers = facts.Api!.Pods.Where(pod => IsTrial(pod) && pod.IsTerminal).Select(trial.DeleteAsync);
        await Task.WhenAll(leftovers);
        return await Task.WhenAll(facts.Api.Nodes.Select(node => ObstacleOn(node, facts) is { } obstacle
            ? Task.FromResult(new PodStart(node.Name, Obstacle: obstacle))
            : trial.RunAsync(node.Name, cancellationToken)));
    }

    public static bool IsTrial(Pod pod) => pod.Namespace == AddonPods.Namespace && pod.Labels.ContainsKey(Label);

    public static bool IsTrial(ObjectReference pod) =>
        pod.Namespace == AddonPods.Namespace && pod.Name?.StartsWith(NamePrefix, StringComparison.Ordinal) == true;

    public async Task<PodStart> RunAsync(string node, CancellationToken cancellationToken)
    {
        Pod? pod = null;
        try
        {
            pod = await client.Resource<Pod>().CreateAsync(PodFor(node), cancellationToken);
            return await WaitAsync(pod, cancellationToken);
        }
        catch (Exception e) when (ObjectReader.IsFailure(e) && !cancellationToken.IsCancellationRequested)
        {
            return new PodStart(node, Obstacle: Advice.Quote(e.Message));
        }
        finally
        {
            if (pod is not null) await DeleteAsync(pod);
        }
    }

    /// <summary>Each of these has a finding of its own, or is not a node of this cluster's machines.</summary>
    private static string? ObstacleOn(Node node, Facts facts)
    {
        var kubelet = facts.Processes.FirstOrDefault(process => process.Process.Name == $"kubelet-{node.Name}");
        if (kubelet is null) return "mk does not run its kubelet";
        if (DiskChecks.IsSick(facts, node.Name)) return "its disk takes no writes";

        return kubelet.IsHealthy && node.IsReady && NodeStrain.Of(node).Count == 0 ? null : "it is known to take no pods";
    }

    /// <summary>It requests nothing, so it fits on a full node. Its deadline ends it if the doctor is killed.</summary>
    private static Pod PodFor(string node) => new()
    {
        Metadata = new ObjectMeta
        {
            Namespace = AddonPods.Namespace,
            GenerateName = NamePrefix,
            Labels = new Dictionary<string, string> { [Label] = "" },
        },
        Spec = new PodSpec
        {
            NodeName = node,
            RestartPolicy = "Never",
            ActiveDeadlineSeconds = 2 * (long)Limit.TotalSeconds,
            TerminationGracePeriodSeconds = 1,
            Tolerations = [new Toleration { Operator = "Exists" }],
            Containers = [new Container { Name = "pause", Image = PauseImage.Name, ImagePullPolicy = "Never" }],
        },
    };

    private async Task<PodStart> WaitAsync(Pod created, CancellationToken cancellationToken)
    {
        var node = created.Spec!.NodeName!;
        var began = time.GetTimestamp();
        while (true)
        {
            await Task.Delay(Interval, time, cancellationToken);
            var pod = await client.Resource<Pod>().GetAsync(created.Namespace, created.Name, cancellationToken);
            if (pod.Phase == PodPhase.Running) return new PodStart(node);
            if (pod.Status?.Reason == "OutOfpods") return new PodStart(node, Obstacle: "it has as many pods as it may");

            var waited = time.GetElapsedTime(began);
            if (!pod.IsTerminal && waited < LimitAfterWarning) continue;

            if (await FailureOfAsync(pod, cancellationToken) is { } failure)
                return new PodStart(node, Advice.Quote(failure));
            if (waited >= Limit) return new PodStart(node, $"It has not started within {Limit.TotalSeconds} seconds.");
        }
    }

    private async Task<string?> FailureOfAsync(Pod pod, CancellationToken cancellationToken)
    {
        var selection = new ListOptions { FieldSelector = $"involvedObject.uid={pod.Uid},type=Warning" };
        var warnings = await client.Resource<Event>().ListAsync(pod.Namespace, selection, cancellationToken);
        if (warnings.Items.MaxBy(e => e.LastTimestamp?.Value) is { } warning) return warning.Message;

        var end = pod.Status?.ContainerStatuses is [var container] ? container.State?.Terminated : null;
        return pod.IsTerminal ? pod.Status?.Message ?? end?.Message ?? $"Its container has ended with code {end?.ExitCode}." : null;
    }

    /// <summary>Without a grace period, so that no pod stays behind on a node that cannot end it.</summary>
    private async Task DeleteAsync(Pod pod)
    {
        using var limit = new CancellationTokenSource(LimitAfterWarning, time);
        try
        {
            await client.Resource<Pod>().DeleteAsync(pod.Namespace, pod.Name, new DeleteOptions { GracePeriodSeconds = 0 }, limit.Token);
        }
        catch (Exception e) when (ObjectReader.IsFailure(e))
        {
            // Its deadline ends it, and the next examination deletes it.
        }
    }
}
