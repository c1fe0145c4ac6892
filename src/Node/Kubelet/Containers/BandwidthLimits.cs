using System.Text.Json.Nodes;
using MiniKube.Machinery.Client.Events;
using MiniKube.Node.Kubelet.Recovery;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>Warns a pod whose bandwidth annotations have no effect. The runtime passes them to the CNI plugin <c>bandwidth</c>. Unlike in
/// Kubernetes, the pod also starts if that plugin fails, as it does on a kernel without <c>sch_tbf</c> or <c>ifb</c>.</summary>
/// <param name="cniFolder">Has the configurations of CNI. The runtime uses the first.</param>
internal sealed class BandwidthLimits(IPodRuntime inner, string cniFolder, IEventRecorder events) : IPodRuntime
{
    private static readonly string[] Annotations = ["kubernetes.io/ingress-bandwidth", "kubernetes.io/egress-bandwidth"];

    public async Task<string> RunPodSandboxAsync(Pod pod, Cri.PodSandboxConfig config, string handler, CancellationToken cancellationToken)
    {
        if (!Annotations.Any(pod.Annotations.ContainsKey)) return await inner.RunPodSandboxAsync(pod, config, handler, cancellationToken);
        try
        {
            var id = await inner.RunPodSandboxAsync(pod, config, handler, cancellationToken);
            if (pod.Spec?.HostNetwork == true) Warn(pod, "the pod uses the node's network");
            else if (!HasPlugin()) Warn(pod, "the node's CNI configuration has no plugin with the capability \"bandwidth\"");
            return id;
        }
        catch (RuntimeException e) when (e.Detail.Contains("plugin type=\"bandwidth\"", StringComparison.Ordinal))
        {
            var unlimited = config.Clone();
            foreach (var name in Annotations) unlimited.Annotations.Remove(name);
            var id = await inner.RunPodSandboxAsync(pod, unlimited, handler, cancellationToken);
            Warn(pod, $"the kernel may lack the modules sch_tbf and ifb: {e.Detail}");
            return id;
        }
    }

    public Task<string> CreateContainerAsync(Pod pod, string sandboxId, Cri.ContainerConfig config, Cri.PodSandboxConfig sandbox,
        CancellationToken cancellationToken) => inner.CreateContainerAsync(pod, sandboxId, config, sandbox, cancellationToken);

    public Task StartContainerAsync(Pod pod, string id, CancellationToken cancellationToken) =>
        inner.StartContainerAsync(pod, id, cancellationToken);

    private static bool TakesBandwidth(JsonNode? plugin) =>
        plugin is JsonObject fields && fields["capabilities"] is JsonObject capabilities && capabilities["bandwidth"]?.ToString() == "true";

    private bool HasPlugin()
    {
        try
        {
            var network = CniRecords.Read(Directory.EnumerateFiles(cniFolder).Order(StringComparer.Ordinal)
                .FirstOrDefault(file => Path.GetExtension(file) is ".conf" or ".conflist" or ".json"));
            return network?["plugins"] is JsonArray plugins ? plugins.Any(TakesBandwidth) : TakesBandwidth(network);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return false;
        }
    }

    private void Warn(Pod pod, string reason) => events.Event(pod, "Warning", "BandwidthNotLimited",
        $"The node does not apply {string.Join(" and ", Annotations.Where(pod.Annotations.ContainsKey))}: {reason}");
}
