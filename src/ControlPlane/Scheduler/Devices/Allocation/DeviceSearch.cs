namespace MiniKube.ControlPlane.Scheduler.Devices.Allocation;

/// <summary>A depth-first search on one node, in the order of Kubernetes: requests, then their subrequests, then devices. It looks ahead
/// only after a dead end, and skips only branches without a solution, so pruning never changes the result.</summary>
internal sealed class DeviceSearch(Demand[][] requests, Assignment assignment)
{
    private bool? _canPrune;

    /// <summary>The last request that the search has reached.</summary>
    public int Furthest { get; private set; }

    /// <summary>The sum over the chosen demands.</summary>
    public int Score { get; private set; }

    /// <summary>A selector that fails on a device is an error only if the search gets to that device, so then nothing may be skipped.
    /// </summary>
    private bool CanPrune => _canPrune ??=
        !requests.Any(request => request.Any(demand => assignment.Devices.Any(d => assignment.Mismatch(demand, d) is { IsError: true })));

    /// <summary>Meets this request and all later ones, or leaves the assignment as it was.</summary>
    public bool Meet(int request)
    {
        if (request == requests.Length) return true;
        Furthest = Math.Max(Furthest, request);
        foreach (var demand in requests[request])
        {
            var isFallback = demand != requests[request][0];
            if (isFallback && Furthest > request && CanPrune && Lookahead.IsHopeless(assignment, null, requests[request..])) return false;
            var count = assignment.Count(demand);
            if (count > assignment.RoomIn(demand.Claim) || !Fill(request, demand, count, 0)) continue;
            Score += demand.Score;
            return true;
        }

        return false;
    }

    /// <summary>Picks the missing devices of a demand in ascending order, so that each set is tried once.</summary>
    private bool Fill(int request, Demand demand, int missing, int start)
    {
        if (missing == 0) return Meet(request + 1);
        var choices = assignment.Choices(demand);
        List<PoolDevice>? failed = null;
        for (var i = start; i < choices.Length; i++)
        {
            var obstacle = assignment.Check(demand, choices[i]);
            if (obstacle is { IsError: true }) throw new AllocationException(obstacle.Text);
            if (obstacle is not null) continue;
            if (failed is not null && CanPrune)
            {
                if (choices.Length - i < missing) return false;
                if (IsLikeAny(choices[i], failed, request)) continue;
                if (Lookahead.IsHopeless(assignment, Need.Of(assignment, demand, missing, i), requests[(request + 1)..])) return false;
            }

            assignment.Picks.Add(new Pick(demand, choices[i]));
            if (Fill(request, demand, missing - 1, i + 1)) return true;
            assignment.Picks.RemoveAt(assignment.Picks.Count - 1);
            assignment.Deadline.ThrowIfPassed();
            if (demand.WantsAll) return false;
            (failed ??= []).Add(choices[i]);
        }

        return false;
    }

    /// <summary>Whether no remaining request can tell the device from one that has led to a dead end.</summary>
    private bool IsLikeAny(PoolDevice device, List<PoolDevice> failed, int request) => !device.IsShareable && failed.Exists(other =>
        !other.IsShareable
        && device.Counters.SequenceEqual(other.Counters)
        && requests.Skip(request).All(demands => demands.All(demand => AreAlike(demand, device, other))));

    private bool AreAlike(Demand demand, PoolDevice a, PoolDevice b) =>
        (assignment.Check(demand, a) is null) == (assignment.Check(demand, b) is null)
        && demand.Constraints.All(c => c.ValueOf(a) == c.ValueOf(b));
}
