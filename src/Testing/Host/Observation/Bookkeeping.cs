using System.Text.RegularExpressions;

namespace MiniKube.Testing.Host.Observation;

/// <summary>Recognizes the records that kubectl and the frameworks of operators keep in an object for themselves.</summary>
internal static partial class Bookkeeping
{
    private const string Annotations = "metadata.annotations.";

    /// <param name="path">As in <see cref="ObjectFields"/>.</param>
    public static bool IsRecord(string path, string? value) => path.StartsWith(Annotations, StringComparison.Ordinal)
        ? RecordName().IsMatch(path.AsSpan(Annotations.Length)) || KopfProgress().IsMatch(value ?? "")
        : path.StartsWith("status.kopf.", StringComparison.Ordinal);

    /// <summary>Matches the annotations of kubectl, Metacontroller, Banzai Cloud, kopf, Rancher, kapp and the Java Operator SDK.</summary>
    [GeneratedRegex("""
        /last-(applied|handled)(-config|-configuration)?$ | ^kopf\.zalando\.org/ | /(kopf-managed|touch-dummy)$
        | ^objectset\.rio\.cattle\.io/applied$ | ^kapp\.k14s\.io/original | ^javaoperatorsdk\.io/previous$
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex RecordName();

    /// <summary>An operator can give kopf's annotations any prefix, and each is named after a handler.</summary>
    [GeneratedRegex("""^"?\{\\?"started\\?":.*"retries\\?":""")]
    private static partial Regex KopfProgress();
}
