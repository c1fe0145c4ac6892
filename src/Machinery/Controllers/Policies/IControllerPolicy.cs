using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Controllers.Ownership;

namespace MiniKube.Machinery.Controllers.Policies;

/// <summary>How all controllers of a process order their work, replace objects and read responses.</summary>
public interface IControllerPolicy
{
    /// <summary>The order of one controller's queue.</summary>
    /// <param name="namespaceOf">The namespace of a key; empty if it has none.</param>
    IQueueOrder<string> NewQueueOrder(Func<string, string> namespaceOf, TimeProvider time);

    /// <param name="longestDelay">How long the controller's owners can do without new objects; null if there is no such time.</param>
    ICreationPolicy NewCreationPolicy(TimeProvider time, TimeSpan? longestDelay = null);

    /// <summary>Completes the options of each client of the process.</summary>
    KubeClientOptions Configure(KubeClientOptions options);
}

/// <summary>What kube-controller-manager does.</summary>
public sealed class KubernetesPolicy : IControllerPolicy
{
    public IQueueOrder<string> NewQueueOrder(Func<string, string> namespaceOf, TimeProvider time) => new ArrivalOrder<string>();

    public ICreationPolicy NewCreationPolicy(TimeProvider time, TimeSpan? longestDelay = null) => new ImmediateCreation();

    public KubeClientOptions Configure(KubeClientOptions options) => options;
}
