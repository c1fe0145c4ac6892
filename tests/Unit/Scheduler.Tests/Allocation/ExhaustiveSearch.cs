namespace MiniKube.Scheduler.Tests.Allocation;

/// <param name="Set">The counter set from which it takes <paramref name="Draw"/>, if any.</param>
/// <param name="Held">Zero if it is free. For a shared device, the memory that earlier shares have taken.</param>
internal sealed record ModelDevice(int Index, int? Group, bool IsTainted, bool IsShared, int Memory, string? Set, int Draw, int Held);

/// <param name="Count">Zero for all devices.</param>
/// <param name="Selected">The indexes that its selector accepts.</param>
internal sealed record ModelOption(int Claim, string Name, int Count, int[] Selected, bool IsAdmin, bool Tolerates, int? Memory);

internal sealed record ModelConstraint(int Claim, bool IsDistinct, string[] Requests);

/// <summary>Tries every subset of devices for every option of every request. It shares no code or types with the allocator.</summary>
internal sealed record ExhaustiveSearch(ModelDevice[] Devices, ModelOption[][] Requests, ModelConstraint[] Constraints, int CounterTotal)
{
    /// <summary>The first valid allocation in lexicographic order, or null.</summary>
    public string? First() =>
        Extend([], 0).Select(uses => string.Join(' ', uses.Select(u => $"{u.Option.Name}=g{u.Device.Index}"))).FirstOrDefault();

    private static IEnumerable<ModelDevice[]> Subsets(ModelDevice[] from, int size) => size == 0
        ? [[]]
        : from.SelectMany((first, i) => Subsets(from[(i + 1)..], size - 1).Select(rest => rest.Prepend(first).ToArray()));

    private static IEnumerable<(Use Earlier, Use Later)> Pairs(Use[] uses) => uses.SelectMany((b, i) => uses.Take(i).Select(a => (a, b)));

    private static bool Holds(ModelConstraint constraint, Use[] uses)
    {
        var groups = uses.Where(u => u.Option.Claim == constraint.Claim)
            .Where(u => constraint.Requests is [] || constraint.Requests.Intersect([u.Option.Name, u.Option.Name.Split('/')[0]]).Any())
            .Select(u => u.Device.Group).ToList();
        return !groups.Contains(null) && groups.Distinct().Count() == (constraint.IsDistinct ? groups.Count : Math.Min(1, groups.Count));
    }

    private IEnumerable<Use[]> Extend(Use[] uses, int request) => request == Requests.Length
        ? [uses]
        : Requests[request].SelectMany(option => SetsFor(option).Select(set => uses.Concat(set.Select(d => new Use(option, d))).ToArray()))
            .Where(IsValid).SelectMany(more => Extend(more, request + 1));

    private IEnumerable<ModelDevice[]> SetsFor(ModelOption option)
    {
        var fitting = Array.FindAll(
            Devices, d => option.Selected.Contains(d.Index) && (option.Memory ?? d.Memory) <= d.Memory - (d.IsShared ? d.Held : 0));
        return Subsets(fitting, option.Count > 0 ? option.Count : Math.Max(1, fitting.Length));
    }

    private bool IsValid(Use[] uses)
    {
        var whole = Array.FindAll(uses, u => !u.Device.IsShared);
        var shares = uses.Where(u => u.Device.IsShared).GroupBy(u => u.Device).ToList();
        var drawing = whole.Select(u => u.Device).Concat(shares.Select(s => s.Key).Where(d => d.Held == 0)).Where(d => d.Set is not null);
        return uses.All(u => !u.Device.IsTainted || u.Option.Tolerates)
            && whole.All(u => u.Device.Held == 0 || u.Option.IsAdmin)
            && Pairs(whole).Where(p => p.Earlier.Device == p.Later.Device)
                .All(p => p.Later.Option.IsAdmin && p.Earlier.Option.Claim != p.Later.Option.Claim)
            && shares.All(s => s.Key.Held + s.Sum(u => u.Option.Memory ?? s.Key.Memory) <= s.Key.Memory)
            && drawing.GroupBy(d => d.Set)
                .All(set => set.Concat(Devices.Where(d => d.Held > 0 && d.Set == set.Key)).Sum(d => d.Draw) <= CounterTotal)
            && Constraints.All(c => Holds(c, uses));
    }

    private sealed record Use(ModelOption Option, ModelDevice Device);
}
