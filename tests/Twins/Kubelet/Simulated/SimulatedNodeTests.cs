using System.Text.RegularExpressions;
using MiniKube.Twins.Tests.Common;
using MiniKube.Twins.Tests.Kubelet.Cases;
using MiniKube.Twins.Tests.Kubelet.Comparing;

namespace MiniKube.Twins.Tests.Kubelet.Simulated;

/// <summary>Holds simulated nodes to the statuses and events that the original kubelet has reported.</summary>
public sealed class SimulatedNodeTests
{
    private static readonly Dictionary<string, RecordedCase> Recorded = RecordedCase.Read().ToDictionary(c => c.Name);

    /// <summary>The texts that a kubelet only passes on from its runtime.</summary>
    private static readonly (Regex Pattern, string Word)[] OfRuntime =
    [
        (new(@"(containerd|simulator)://ID"), "RUNTIME://ID"),
        (new(@"^([\w./]+@)?sha256:ID$"), "DIGEST"),
        (new(@"(?<=failed to pull and unpack image ""[^""]+"": ).*?(?=, reason: |$)"), "CAUSE"),
    ];

    public static TheoryData<string> Cases => [.. KubeletCase.Written.Where(c => c.IsSimulated).Select(c => c.Name)];

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task A_simulated_node_reports_what_the_original_does(string name)
    {
        var kubeletCase = KubeletCase.Written.Single(c => c.Name == name);
        var recorded = Recorded.GetValueOrDefault(name);
        Assert.True(recorded?.Digest == kubeletCase.Digest, $"Record the case: sudo ./mk compare kubelet --peer PATH --record '^{name}$'");

        var ours = await new SimulatedRun(recorded!.Original.Writes).RunAsync(kubeletCase);

        var unlisted = Difference.InFields(name, StatusesAndEvents(ours), StatusesAndEvents(recorded.Original))
            .Where(difference => !AcceptedDifference.OfSimulator.Any(rule => rule.Accepts(difference))).ToList();
        Assert.True(unlisted.Count == 0, $"{string.Join('\n', unlisted)}\n{string.Join(" | ", ours.Trail)}");
        Assert.DoesNotContain(ours.Waits.Concat(recorded.Original.Waits), wait => wait.Value is null);
    }

    [Fact]
    public void Every_rule_names_an_entry_in_the_list_of_differences() => Assert.All(
        AcceptedDifference.OfKubelet.Concat(AcceptedDifference.OfSimulator),
        rule => Assert.True(KnownDifference.IsListed("kubelet", rule.Name), rule.Name));

    private static Observation StatusesAndEvents(Observation seen) => new()
    {
        Fields = seen.Fields.Where(field => field.Key.StartsWith("look", StringComparison.Ordinal) || field.Value == Observation.Recorded)
            .ToDictionary(field => WithoutRuntime(field.Key), field => WithoutRuntime(field.Value)),
    };

    private static string WithoutRuntime(string text) =>
        OfRuntime.Aggregate(text, (current, part) => part.Pattern.Replace(current, part.Word));
}
