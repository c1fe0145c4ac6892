using System.Text.RegularExpressions;

namespace MiniKube.Architecture.Tests;

/// <summary>The conventions for C# that the build does not check.</summary>
public sealed partial class DialectTests
{
    [Fact]
    public void Public_methods_call_their_token_cancellationToken() =>
        Assert.Empty(Repository.SourceFiles().Where(f => OtherTokenName().IsMatch(File.ReadAllText(f))).Select(Repository.Relative));

    /// <summary>They have no synchronization context. <c>ConfigureAwaitOptions.SuppressThrowing</c> is allowed.</summary>
    [Fact]
    public void Executables_do_not_use_ConfigureAwait_false() => Assert.Empty(Repository.SourceFiles()
        .Where(f => File.ReadAllText(f).Contains("ConfigureAwait(false)", StringComparison.Ordinal))
        .Where(f => !Repository.Relative(f).StartsWith("src/Machinery/", StringComparison.Ordinal))
        .Select(Repository.Relative));

    [Fact]
    public void The_namespace_header_of_containerd_is_written_once() =>
        Assert.Single(Repository.SourceFiles(), f => File.ReadAllText(f).Contains("\"containerd-namespace\"", StringComparison.Ordinal));

    [GeneratedRegex(@"^ *public (?:(?!=>)[^;{])*\bCancellationToken (?!cancellationToken\b)[a-z]", RegexOptions.Multiline)]
    private static partial Regex OtherTokenName();
}
