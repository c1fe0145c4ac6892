namespace MiniKube.Testing.Planning;

/// <summary>Applies <see cref="ExploreOptions.Only"/> and <see cref="ExploreOptions.Skip"/>.</summary>
internal static class FaultChoice
{
    /// <summary>Stands in the place of a fault's name for the run of an upgrade without faults.</summary>
    public const string Upgrade = "upgrade without faults";

    /// <summary>The same for the other runs without faults, in which a <see cref="Race"/> shows.</summary>
    public const string WithoutFaults = "without faults";

    /// <returns>The trials in the order of the plan. There may be none if the runs without faults are selected.</returns>
    /// <exception cref="TestClusterException">A selector leaves no fault.</exception>
    public static List<Trial> Select(List<Trial> all, ExploreOptions options)
    {
        var isUpgrade = options.UpgradeStep is not null;
        var chosen = new HashSet<Trial>(ReferenceEqualityComparer.Instance);
        foreach (var only in options.Selectors.DefaultIfEmpty().Where(only => only != WithoutFaults && !(isUpgrade && only == Upgrade)))
        {
            var matches = Named(all, only) is { } named ? [named]
                : all.FindAll(trial => !trial.IsRedundant && trial.Matches(only ?? "*") && !options.Skip.Any(trial.Matches));
            if (matches is [] && !(isUpgrade && only is null)) throw NoFault(all, only, options);
            chosen.UnionWith(matches);
        }

        return all.FindAll(chosen.Contains);
    }

    private static Trial? Named(List<Trial> all, string? name) => name is null ? null
        : all.Find(trial => trial.Name == name || trial.ShortName == name)
        ?? all.FindLast(trial => trial.HasContentOf(name)) ?? all.Find(trial => trial.ShortName == name.Split(" (")[0]);

    private static TestClusterException NoFault(List<Trial> all, string? only, ExploreOptions options)
    {
        var (onlyName, skipName) = (options.Wording.Option(nameof(options.Only)), options.Wording.Option(nameof(options.Skip)));
        var problem = only is null ? $"{skipName} leaves no fault to run"
            : options.Skip.Count == 0 ? $"{onlyName} \"{only}\" matches no fault"
            : $"{onlyName} \"{only}\" and {skipName} leave no fault to run";
        var names = all.Where(trial => !trial.IsRedundant).Select(trial => trial.Name).Concat(options.UpgradeStep is null ? [] : [Upgrade]);
        return new($"{problem}. The faults are:\n  {string.Join("\n  ", names)}");
    }
}
