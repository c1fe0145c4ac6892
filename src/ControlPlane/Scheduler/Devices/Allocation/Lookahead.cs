namespace MiniKube.ControlPlane.Scheduler.Devices.Allocation;

/// <summary>A number of devices that still have to be picked, and those that could be picked now.</summary>
/// <param name="Demands">Several if any one of them will do.</param>
internal sealed record Need(Demand[] Demands, int Count, PoolDevice[] Candidates)
{
    public int Claim => Demands[0].Claim;

    /// <summary>Those that apply whichever demand is chosen.</summary>
    public IEnumerable<AttributeConstraint> Constraints => Demands[0].Constraints.Where(c => Demands.All(d => d.Constraints.Contains(c)));

    public static Need Of(Assignment assignment, Demand demand, int count, int start = 0) =>
        new([demand], count, [.. assignment.Choices(demand).Skip(start).Where(device => assignment.Check(demand, device) is null)]);

    public Need Where(Predicate<PoolDevice> keeps) => this with { Candidates = Array.FindAll(Candidates, keeps) };
}

/// <summary>Conditions that every solution meets, and that are much cheaper to check than a search. All of them are optimistic.</summary>
internal static class Lookahead
{
    /// <summary>Whether the rest of the current demand and the later requests certainly cannot be met.</summary>
    public static bool IsHopeless(Assignment assignment, Need? current, Demand[][] later)
    {
        if (current is not null && !IsPossible(assignment, [current])) return true;
        if (later.Length == 0) return false;
        return NeedsOf(assignment, later) is not { } needs || !IsPossible(assignment, current is null ? needs : [current, .. needs]);
    }

    /// <summary>The least that each request needs; null if one is impossible even without the others.</summary>
    public static Need[]? NeedsOf(Assignment assignment, Demand[][] requests)
    {
        var needs = new List<Need>();
        foreach (var request in requests)
        {
            var ways = request.Select(d => Need.Of(assignment, d, assignment.Count(d))).Where(n => IsPossible(assignment, [n])).ToList();
            if (ways.Count == 0) return null;
            needs.Add(new Need(
                [.. ways.SelectMany(n => n.Demands)], ways.Min(n => n.Count), [.. ways.SelectMany(n => n.Candidates).Distinct()]));
        }

        return [.. needs];
    }

    /// <summary>Whether the needs can all have devices of their own, or shares.</summary>
    public static bool HasDevices(Assignment assignment, Need[] needs)
    {
        assignment.Deadline.ThrowIfPassed();
        if (needs.Any(n => n.Candidates.Length < n.Count)) return false;
        var competing = Array.FindAll(needs, n => !n.Demands[0].IsAdmin);
        return competing.Length < 2 || Matching.Exists(competing, device => device, device => MaxShares(assignment, device, competing));
    }

    /// <summary>A constraint that the needs cannot meet, or null.</summary>
    public static AttributeConstraint? UnmetConstraint(Assignment assignment, Need[] needs) =>
        needs.SelectMany(n => n.Constraints).Distinct()
            .FirstOrDefault(c => !CanMeet(assignment, c, Array.FindAll(needs, n => n.Constraints.Contains(c))));

    /// <summary>The name of a counter of which the smallest candidates consume more than is left in all sets together, or null.</summary>
    public static string? ExhaustedCounter(Assignment assignment, Need[] needs)
    {
        var counters = needs.SelectMany(n => n.Candidates).SelectMany(d => d.Counters).Select(use => use.Counter).Distinct();
        foreach (var named in counters.GroupBy(c => c.Name))
        {
            var least = Sum(needs.SelectMany(n => n.Candidates.Select(d => LeastUse(d, named.Key)).Order().Take(n.Count)));
            if (least > Sum(named.Select(c => Int128.Max(0, assignment.Left(c))))) return named.Key;
        }

        return null;
    }

    public static bool HasRoom(Assignment assignment, Need[] needs) =>
        needs.GroupBy(n => n.Claim).All(claim => claim.Sum(n => n.Count) <= assignment.RoomIn(claim.Key));

    private static bool IsPossible(Assignment assignment, Need[] needs) => HasDevices(assignment, needs) && HasRoom(assignment, needs)
        && UnmetConstraint(assignment, needs) is null && ExhaustedCounter(assignment, needs) is null;

    private static bool CanMeet(Assignment assignment, AttributeConstraint constraint, Need[] needs) => constraint.IsDistinct
        ? Matching.Exists(needs, device => constraint.ValueOf(device)!, _ => 1)
        : needs[0].Candidates.Select(constraint.ValueOf).Distinct()
            .Any(value => HasDevices(assignment, Array.ConvertAll(needs, n => n.Where(d => constraint.ValueOf(d) == value))));

    /// <summary>How many of the needs the device could serve if all were as small as the smallest.</summary>
    private static int MaxShares(Assignment assignment, PoolDevice device, Need[] needs)
    {
        if (!device.IsShareable) return 1;
        if (device.Spec.Capacity is null) return needs.Length;
        var demands = needs.Where(n => n.Candidates.Contains(device)).SelectMany(n => n.Demands).ToList();
        Int128 shares = needs.Length;
        foreach (var (name, capacity) in device.Spec.Capacity)
        {
            var smallest = demands.Min(d => CapacityPolicy.Consumed(d, name, capacity)?.NanoValue) ?? 0;
            if (smallest > 0) shares = Int128.Min(shares, assignment.Left(device, name) / smallest);
        }

        return (int)shares;
    }

    private static Int128 LeastUse(PoolDevice device, string counter) =>
        device.IsShareable ? 0 : Sum(device.Counters.Where(use => use.Counter.Name == counter).Select(use => use.Amount));

    private static Int128 Sum(IEnumerable<Int128> amounts) => amounts.Aggregate(Int128.Zero, (sum, amount) => sum + amount);
}
