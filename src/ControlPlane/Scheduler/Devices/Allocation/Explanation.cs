using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.Scheduler.Devices.Allocation;

/// <summary>Says why a search has failed. It names no node, pool or device, so that an event can count the nodes for each reason.</summary>
/// <param name="assignment">Without picks.</param>
internal sealed class Explanation(Demand[][] requests, Assignment assignment)
{
    /// <param name="furthest">The last request that the search has reached.</param>
    public string Reason(int furthest)
    {
        foreach (var request in requests)
        {
            var shortages = Array.ConvertAll(request, Shortage);
            if (Array.IndexOf(shortages, null) < 0) return $"claim {request[0].ClaimName}: {string.Join(" and ", shortages)}";
        }

        for (var count = 2; count <= requests.Length; count++)
        {
            if (Lookahead.NeedsOf(assignment, requests[..count]) is { } needs && Conflict(needs) is { } conflict)
                return $"{Title(count - 1)} and the requests before it need {Devices(needs.Sum(n => n.Count))} but {conflict}";
        }

        var rules = requests[..(furthest + 1)].SelectMany(r => r).SelectMany(d => d.Constraints).Select(c => c.ToString()).ToList();
        if (assignment.Devices.Any(d => d.Counters.Length > 0)) rules.Add("the shared counters");
        return $"{Title(furthest)} cannot be met" + (furthest > 0 ? " together with the requests before it" : "")
            + (rules.Count > 0 ? $" under {string.Join(" and ", rules.Distinct())}" : "");
    }

    private static string Devices(int count) => count == 1 ? "1 device" : $"{count} devices";

    private static string Are(int count) => count switch { 0 => "none is", 1 => "only 1 is", _ => $"only {count} are" };

    private string Title(int request) => $"claim {requests[request][0].ClaimName}: request {requests[request][0].RequestName}";

    /// <summary>Why the demand cannot be met even without the other requests; null if no reason is apparent.</summary>
    private string? Shortage(Demand demand)
    {
        var count = assignment.Count(demand);
        return (TooFew(demand, count) ?? Conflict([Need.Of(assignment, demand, count)])) is { } shortage
            ? $"request {demand.Name} needs {(demand.WantsAll ? "all matching devices" : Devices(count))} but {shortage}"
            : null;
    }

    private string? TooFew(Demand demand, int count)
    {
        var (available, obstacles) = (0, new Dictionary<string, int>());
        foreach (var device in assignment.Devices)
        {
            var obstacle = assignment.Mismatch(demand, device) ?? assignment.Check(demand, device);
            var text = obstacle is { IsError: true } ? "on which a selector fails" : obstacle?.Text;
            if (text is null) available++;
            else if (obstacle != Obstacle.OtherClass) obstacles[text] = obstacles.GetValueOrDefault(text) + 1;
        }

        if (available >= count) return null;
        var total = available + obstacles.Values.Sum();
        if (total < count) return $"the node has {(total == 0 ? "none" : $"only {total}")} of class {demand.Class.Name}";
        var counts = obstacles.Keys.Order(StringComparer.Ordinal).Select(text => $"{obstacles[text]} {text}");
        return $"{Are(available)} available ({string.Join("; ", counts)})";
    }

    private string? Conflict(Need[] needs)
    {
        if (!Lookahead.HasRoom(assignment, needs)) return $"a claim can have at most {Assignment.MaxDevicesPerClaim}";
        if (!Lookahead.HasDevices(assignment, needs)) return "too few are available for all of them";
        if (Lookahead.UnmetConstraint(assignment, needs) is { } constraint)
        {
            if (needs is not [var need]) return $"the available ones do not satisfy {constraint}";
            var groups = need.Candidates.GroupBy(constraint.ValueOf).ToList();
            return $"{constraint} allows only {(constraint.IsDistinct ? groups.Count : groups.Max(g => g.Count()))} of those available";
        }

        return Lookahead.ExhaustedCounter(assignment, needs) is { } counter ? $"too little is left of shared counter {counter}" : null;
    }
}
