using MiniKube.Twins.Tests.Controllers.Playing;
using MiniKube.Twins.Tests.Controllers.Stories;

namespace MiniKube.Twins.Tests.Controllers;

/// <summary>Prints the results of a replay.</summary>
internal static class Report
{
    private const int MaxSeeds = 12;

    public static void PrintStory(Story story, IReadOnlyList<Answer> answers, Comparison comparison)
    {
        var tick = 0;
        foreach (var (step, answer) in answers.Index())
        {
            var ticks = story.Steps[step].Ticks;
            Console.WriteLine($"step {step + 1}, at {tick * Story.Tick.TotalSeconds} s, for {ticks * Story.Tick.TotalSeconds} s"
                + (step < comparison.Steps ? "" : " (not compared)"));
            tick += ticks;
            foreach (var action in answer.Actions) Console.WriteLine($"  {action}");
            foreach (var fact in answer.Removed) Console.WriteLine($"      - {fact}");
            foreach (var fact in answer.Added) Console.WriteLine($"      + {fact}");
            foreach (var difference in comparison.Differences.Where(d => d.Step == step)) Console.WriteLine($"  ONLY {difference}");
        }
    }

    public static void PrintSummary(IReadOnlyList<(Story Story, Comparison Comparison)> results)
    {
        var families = results.ToDictionary(result => result.Story.Seed, result => result.Story.Family);
        var unlisted = results.SelectMany(result => result.Comparison.Differences).Where(d => !d.IsListed).ToList();
        var causes = unlisted.GroupBy(d => Observer.IsState(d.Fact) ? $"{d.Cause} in {families[d.Seed]}" : d.Cause);
        foreach (var cause in causes.OrderBy(cause => cause.Key, StringComparer.Ordinal))
        {
            int[] seeds = [.. cause.Select(d => d.Seed).Distinct()];
            var example = cause.MinBy(d => d.Step)!;
            Console.WriteLine($"{cause.Key}: {seeds.Length} stories ({string.Join(',', seeds.Take(MaxSeeds))}),"
                + $" such as {example.Seed} in step {example.Step + 1}");
            foreach (var d in cause.Where(d => d.Seed == example.Seed && d.Step == example.Step).Take(4)) Console.WriteLine($"    {d}");
        }

        foreach (var listed in results.SelectMany(result => result.Comparison.Differences).Where(d => d.IsListed).GroupBy(d => d.ListedAs))
            Console.WriteLine($"listed as {listed.Key}: {listed.DistinctBy(d => d.Seed).Count()} stories, such as {listed.First().Seed}");
        foreach (var family in results.GroupBy(result => result.Story.Family).OrderBy(family => family.Key, StringComparer.Ordinal))
            Console.WriteLine($"{family.Key}: {family.Count(IsEqual)} of {family.Count()} equal");
        if (unlisted.Count > 0) Console.WriteLine($"seeds that differ: {string.Join(',', unlisted.Select(d => d.Seed).Distinct())}");
        var equal = results.Count(IsEqual);
        var differing = unlisted.DistinctBy(d => d.Seed).Count();
        Console.WriteLine($"{results.Count} stories: {equal} equal ({100.0 * equal / results.Count:0.0}%),"
            + $" {results.Count - equal - differing} with listed differences only, {differing} with others.");
        var compared = results.Sum(result => result.Comparison.Steps);
        Console.WriteLine($"{compared} of their {results.Sum(result => result.Story.Steps.Count)} steps were compared.");
    }

    private static bool IsEqual((Story Story, Comparison Comparison) result) => result.Comparison.Differences.Count == 0;
}
