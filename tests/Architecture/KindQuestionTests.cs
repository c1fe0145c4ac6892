using System.Text.RegularExpressions;

namespace MiniKube.Architecture.Tests;

/// <summary>
/// What differs between kinds of cluster belongs in the folders <c>Kinds</c>. This counts the lines elsewhere that ask for the kind: by the
/// settings that mark it, by its identity or name, or by a feature that is not a declared need. It does not count questions about the role
/// of a machine, about what supervises one process, or about whether a status report names machines.
/// </summary>
public sealed partial class KindQuestionTests
{
    private const int MaxQuestions = 19;

    private static readonly string[] Deciders = ["src/Machinery/Cluster/Kinds/", "src/Cli/Mk/Kinds/", "src/Cli/Mk/Needs/Need.cs"];

    [Fact]
    public void Few_lines_ask_for_the_kind()
    {
        var questions = (
            from file in Repository.SourceFiles()
            let name = Repository.Relative(file)
            where !Deciders.Any(decider => name.StartsWith(decider, StringComparison.Ordinal))
            from line in File.ReadLines(file).Select(line => line.Trim())
            where !line.StartsWith("//", StringComparison.Ordinal) && Question().IsMatch(line)
            select $"{name}: {line}").ToList();
        Assert.True(questions.Count <= MaxQuestions, string.Join('\n', questions));
    }

    [Theory]
    [InlineData("if (spec.Machine is not null) return;", true)]
    [InlineData("var name = spec.Machine?.Name;", true)]
    [InlineData("var machine = cluster.Spec.Machine;", true)]
    [InlineData("if (saved is { Simulation: null }) return;", true)]
    [InlineData("if (spec.Layout == \"kubeadm\") return;", true)]
    [InlineData("if (cluster.Kind == ClusterKinds.Compose) return;", true)]
    [InlineData("if (cluster.Kind.Has(ClusterFeatures.Machines)) return;", true)]
    [InlineData("var name = spec.Machine!.Name;", false)]
    [InlineData("command.Requires(new Need(ClusterFeatures.Drills, advice));", false)]
    public void Questions_are_recognized(string line, bool isQuestion) => Assert.Equal(isQuestion, Question().IsMatch(line));

    [GeneratedRegex("""
        \b(Machine|Simulation|ContainerNetwork)(\ is\b|\?\.|\ \?\?|\ [!=]=\ null|:\ (null|not\ null|\{))
        | ([sS]pec|\)\?)\.(Machine|Simulation)\b(?![!.])
        | \b(HasContainers|HasStaticPods)\b
        | \bLayout(\ is|\ is\ not|\ [!=]=|:)\ (\(?"|SimulationSpec)
        | \bClusterKinds\.(Local|Kubeadm|Compose|Machine|Simulated)\b
        | \bis\ (not\ )?(Local|Kubeadm|Compose|Machine|Simulated)Kind\b
        | (cluster|[sS]pec)\.Kind\.(Name\ (is|switch|[!=]=)|Features|NeedsRoot)
        | \.Has\(ClusterFeatures | \.HasCluster\( | \boptions\.Simulated\b | \bIsSimulated\b(?![()])
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Question();
}
