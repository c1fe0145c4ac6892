using System.Security.Cryptography;
using System.Text;

namespace MiniKube.Testing.Exploring;

/// <summary>One of several searches that share the faults between them.</summary>
/// <param name="Number">From 1 to <paramref name="Count"/>.</param>
internal sealed record Shard(int Number, int Count)
{
    /// <summary>Each search plans its own faults, and timing can add or drop one. So a fault's shard depends on no other fault.</summary>
    public bool Has(Trial trial) => BitConverter.ToUInt32(SHA256.HashData(Encoding.UTF8.GetBytes(trial.Family))) % Count == Number - 1;
}

/// <summary>Chooses the faults that the options ask for.</summary>
internal static class FaultChoice
{
    /// <summary>Stands in the place of a fault's name for the run of an upgrade without faults.</summary>
    public const string Upgrade = "upgrade without faults";

    /// <returns>The trials in the order of the plan. There may be none for a shard or an upgrade.</returns>
    /// <exception cref="TestClusterException">A selector leaves no fault.</exception>
    public static List<Trial> Select(List<Trial> all, ExploreOptions options)
    {
        var isUpgrade = options.UpgradeStep is not null;
        var chosen = new HashSet<Trial>(ReferenceEqualityComparer.Instance);
        foreach (var only in options.Selectors.DefaultIfEmpty().Where(only => !(isUpgrade && only == Upgrade)))
        {
            var matches = Named(all, only) is { } named ? [named]
                : all.FindAll(trial => !trial.IsRedundant && trial.Matches(only ?? "*") && !options.Skip.Any(trial.Matches));
            if (matches is [] && !(isUpgrade && only is null)) throw NoFault(all, only, options);
            chosen.UnionWith(matches);
        }

        var own = all.FindAll(trial => chosen.Contains(trial) && options.Shard?.Has(trial) != false);
        if (options.Shard is var (number, count))
            options.Notice?.Invoke($"Shard {number} of {count} has {own.Count} of {Report.Count(chosen.Count, "fault")}.");
        return own;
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
