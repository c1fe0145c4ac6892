using MiniKube.Cli.Mk.Exploring.Reports;
using MiniKube.Testing;
using MiniKube.Testing.Comparing;
using MiniKube.Testing.Evidence;

namespace MiniKube.Mk.Tests.Exploring;

/// <summary>Users keep the files of accepted findings that an earlier release wrote.</summary>
public sealed class ReleasedFindingsTests
{
    private static readonly string Released = Path.Combine(AppContext.BaseDirectory, "Exploring", "testdata", "findings-0.3.0.yaml");

    private static readonly List<Finding> Findings = [.. SampleFailures.All.Select(sample => FindingOf(sample.Fault, sample.Failure))];

    [Fact]
    public void A_released_file_accepts_every_kind_of_damage()
    {
        var gate = SearchGate.Of(Released);

        Assert.DoesNotContain(Findings.SelectMany(finding => finding.Symptoms), symptom => !gate.Accepts(symptom));
    }

    [Fact]
    public void The_same_failures_give_the_same_file() => Assert.Equal(File.ReadAllText(Released), SearchGate.Text(Findings));

    private static Finding FindingOf(string fault, Failure failure) => new(failure.Kind, failure.Problem, [fault], [], [])
    {
        Symptoms = [.. new Symptoms(["orders"], ["credentials"]).Describe(failure).Select(damage => new Symptom(fault, damage))],
    };
}
