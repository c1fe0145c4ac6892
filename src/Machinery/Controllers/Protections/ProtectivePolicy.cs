using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Client.WorkQueues.Orders;
using MiniKube.Machinery.Controllers.Ownership;
using MiniKube.Machinery.Controllers.Policies;
using MiniKube.Machinery.Limits;

namespace MiniKube.Machinery.Controllers.Protections;

/// <summary>Unlike in Kubernetes, namespaces take turns, an object that is reconciled or replaced without end is slowed down, and the size
/// of responses is limited.</summary>
public sealed class ProtectivePolicy : IControllerPolicy
{
    private const int Burst = 100;

    private static readonly Limit Reconciles = new("reconciles-per-object", 10, "per second")
    {
        IsForTenants = true,
        Amount = "100 at once, and then 10 per second",
        Rule = "How often a controller handles one object, for example while a webhook keeps undoing its writes. Changes that arrive "
            + "during the wait are handled together, so a busy object is delayed by at most 100 ms.",
        InKubernetes = "Only retries after an error are delayed.",
    };

    public IQueueOrder<string> NewQueueOrder(Func<string, string> namespaceOf, TimeProvider time) => new RateLimitedOrder<string>(
        new KeysInTurns<string>(namespaceOf, time),
        new KeyedRate<string>(Reconciles, Burst, TimeSpan.FromSeconds(1) / Reconciles.Max, time), time);

    public ICreationPolicy NewCreationPolicy(TimeProvider time, TimeSpan? longestDelay = null) => new CreationBackoff(time, longestDelay);

    public KubeClientOptions Configure(KubeClientOptions options) =>
        options with { MaxResponseBytes = (int)ResponseLimits.Bytes.Max, MaxResponseValues = (int)ResponseLimits.Values.Max };
}
