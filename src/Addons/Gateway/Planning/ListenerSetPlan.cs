using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Controllers.Gateways;

namespace MiniKube.Addons.Gateway.Planning;

/// <summary>The listeners that a ListenerSet adds to its Gateway.</summary>
/// <param name="Refusal">Why the set is refused as a whole. It then has no listeners.</param>
internal sealed record ListenerSetPlan(ListenerSet Set, Problem? Refusal, IReadOnlyList<ListenerPlan> Listeners)
{
    public bool IsAccepted => Listeners.Any(listener => listener.Problem is null);

    /// <param name="ofGateway">Why the Gateway is refused, if it is.</param>
    public static ListenerSetPlan For(ListenerSet set, GatewayObject gateway, Problem? ofGateway, bool isShared, ClusterState state)
    {
        if (!state.Demand.Allows(gateway, set))
            return new(set, new("NotAllowed", $"allowedListeners of Gateway {gateway.Key} does not include this namespace"), []);
        if (ofGateway is not null) return new(set, new("ParentNotAccepted", $"Gateway {gateway.Key}: {ofGateway.Message}"), []);
        if (Problem.OfUnknown("Invalid", set.Spec) is { } unknown) return new(set, unknown, []);

        return new(set, null, [.. set.Spec!.Listeners.Select(listener => new ListenerPlan(set, gateway, listener, isShared, state))]);
    }

    /// <param name="unreachable">Why clients cannot reach the listeners yet, if they cannot.</param>
    public ListenerSetStatus Status(Problem? unreachable, DateTimeOffset now)
    {
        var problem = Refusal ?? GatewayListeners.ProblemOf(Listeners);
        var pending = unreachable is null ? null : unreachable with { Reason = "Pending" };
        return new ListenerSetStatus
        {
            Conditions = new ConditionList(Set, Set.Status?.Conditions, now)
                .Add("Accepted", IsAccepted, problem ?? new Problem("Accepted", ""))
                .Unless("Programmed", IsAccepted ? pending : problem).ToList(),
            Listeners = [.. Listeners.Select(listener => listener.Status(null, Set.Status?.Listeners))],
        };
    }
}
