using System.Text;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing;

/// <summary>The runs of a search that have gone wrong in the same way. The details are those of the first.</summary>
public sealed class Finding
{
    internal Finding(FindingKind kind, string problem, IReadOnlyList<string> faults, IReadOnlyList<string> lastWrites,
        IReadOnlyList<string> output) =>
        (Kind, Problem, Faults, LastWrites, Output) = (kind, problem, faults, lastWrites, output);

    /// <summary>How the runs have gone wrong.</summary>
    public FindingKind Kind { get; }

    /// <summary>The differences, one on each line; the message of the exception; or who keeps writing what.</summary>
    public string Problem { get; }

    /// <summary>Whether a restart of the operator has repaired the damage. A periodic resync may do the same, so this is milder.</summary>
    public bool Heals { get; internal init; }

    /// <summary>The names of the faults that lead to it, or <c>without faults</c>. Each is a value for <see cref="ExploreOptions.Only"/>.
    /// </summary>
    public IReadOnlyList<string> Faults { get; }

    /// <summary>The writes of the operator and the scenario around the fault, the oldest first.</summary>
    public IReadOnlyList<string> LastWrites { get; }

    /// <summary>When the operator was restarted, why it ended, and its output around the fault if it is a program.</summary>
    public IReadOnlyList<string> Output { get; }

    /// <summary>The line of C# that repeats the run, to be added to the <see cref="ExploreOptions"/>.</summary>
    public string Repeat => Wording.Repeat(Faults[0]);

    /// <summary>The run with the first of <see cref="Faults"/>. Compare it with <see cref="ExploreResult.GoodRun"/>. It is empty
    /// for an upgrade without faults.</summary>
    internal RunRecord BadRun { get; init; } = RunRecord.Empty;

    /// <summary>How long the damage has lasted, what a restart does about it, and what to try. It may be empty.</summary>
    internal string Note { get; init; } = "";

    internal Wording Wording { get; init; } = Wording.CSharp;

    /// <summary>All that has gone wrong in its runs.</summary>
    internal IReadOnlyList<Symptom> Symptoms { get; init; } = [];

    /// <inheritdoc cref="ExploreOptions.Accepts"/>
    internal Func<Symptom, bool>? Accepts { get; init; }

    internal bool IsAccepted => Accepts is not null && Symptoms is [_, ..] && Symptoms.All(Accepts);

    /// <summary>If known findings cover some of the symptoms, these are the others. Otherwise it is empty.</summary>
    internal IReadOnlyList<string> NewSymptoms =>
        Accepts is not null && Symptoms.Any(Accepts) ? [.. Symptoms.Where(symptom => !Accepts(symptom)).Select(s => s.ToString())] : [];

    /// <summary>Returns the finding as a part of the report.</summary>
    public override string ToString() => new StringBuilder(Faults[0]).Append('\n')
        .Section(Report.Title(Kind), Problem.Split('\n'), max: 60).Append(Note).Append(Note is "" ? "" : "\n")
        .Section("A part of this is accepted, but not", NewSymptoms)
        .Section("The writes", LastWrites, int.MaxValue).Section("The operator", Output, int.MaxValue)
        .Section("The same happens with", [.. Faults.Skip(1)])
        .Section(Wording.RepeatTitle, [Repeat]).ToString().TrimEnd();
}
