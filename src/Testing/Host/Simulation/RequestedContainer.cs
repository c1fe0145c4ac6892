using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Node.Simulator.Behaviors;
using MiniKube.Node.Simulator.Running;

namespace MiniKube.Testing.Host.Simulation;

/// <summary>The container that a request for a log or a command names, in one version of its pod.</summary>
internal sealed record RequestedContainer(SimulatorControl Control, Pod Pod, string Name)
{
    public ContainerOutput Output => Control.OutputOf(Pod, Name);

    public ContainerStatus? Status => StatusesOf(Pod).FirstOrDefault(status => status.Name == Name);

    public bool IsRunning => Status?.State?.Running is not null && Control.IsAlive(Pod.Spec?.NodeName ?? "");

    /// <summary>As in the kubelet's errors.</summary>
    public string Description => $"container \"{Name}\" in pod \"{Pod.Name}\"";

    public static IEnumerable<ContainerStatus> StatusesOf(Pod pod) => pod.Status is { } status
        ? [.. status.ContainerStatuses ?? [], .. status.InitContainerStatuses ?? [], .. status.EphemeralContainerStatuses ?? []]
        : [];

    /// <summary>The refusal of something that no annotation or rule declares. An invented answer could make a test pass by mistake.
    /// </summary>
    public StatusException Undeclared(string what, string annotation, string example)
    {
        var key = SimulatorKeys.Prefix + (Pod.Spec?.Containers is [var only] && only.Name == Name ? annotation : $"{annotation}.{Name}");
        return ApiErrors.BadRequest($"{Description} has no {what}: {Pod.Spec?.NodeName} is a simulated node, which runs no containers. "
            + $"Give it one with a pod rule or the annotation {key}={example}"
            + string.Concat(Control.ProblemsOf(Pod).Select(problem => $"; ignored: {problem}")));
    }
}
