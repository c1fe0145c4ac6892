using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Client.WorkQueues.Orders;
using MiniKube.Machinery.Limits;

namespace MiniKube.Node.Kubelet.Protections.Turns;

/// <summary>The order in which statuses are written: namespaces take turns, and each pod has a rate.</summary>
public static class StatusTurns
{
    /// <summary>Slows down the writes for a pod whose status a webhook keeps changing.</summary>
    public static readonly Limit Writes = new("pod-status-writes", 20, "writes")
    {
        IsForTenants = true,
        Amount = "20 writes, then one per second",
        Rule = "The writes of one pod's status by its kubelet. Further ones wait, and only the latest status is written.",
        InKubernetes = "Only the rate of the kubelet's client applies.",
    };

    public static IQueueOrder<(string Namespace, string Uid)> Order(TimeProvider time) =>
        new RateLimitedOrder<(string Namespace, string Uid)>(new KeysInTurns<(string Namespace, string Uid)>(key => key.Namespace, time),
            new KeyedRate<(string Namespace, string Uid)>(Writes, (int)Writes.Max, TimeSpan.FromSeconds(1), time), time);
}
