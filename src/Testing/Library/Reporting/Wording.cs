namespace MiniKube.Testing.Reporting;

/// <summary>How messages name the options of a search.</summary>
/// <param name="Option">Gets the name of a member of <see cref="ExploreOptions"/>, such as <c>Ignore</c>.</param>
/// <param name="RepeatTitle">Stands above the line that repeats a finding.</param>
/// <param name="Repeat">Gets the name of a fault, and returns that line.</param>
internal sealed record Wording(Func<string, string> Option, string RepeatTitle, Func<string, string> Repeat)
{
    public static Wording CSharp { get; } = new(name => $"ExploreOptions.{name}", "To repeat it, add this to the ExploreOptions", fault =>
        $"Only = \"{fault.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\",");
}
