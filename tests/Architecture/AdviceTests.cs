using System.Text.RegularExpressions;

namespace MiniKube.Architecture.Tests;

public sealed partial class AdviceTests
{
    /// <summary><c>mk reset</c> and another <c>--state</c> lead out of every state, and keep the data.</summary>
    [Fact]
    public void No_message_recommends_a_command_that_deletes_volumes() => Assert.Empty(Repository.SourceFiles()
        .Append(Path.Combine(Repository.Root, "deploy/packages/maintainer-script"))
        .Where(file => Deletion().IsMatch(File.ReadAllText(file))).Select(Repository.Relative));

    [GeneratedRegex(@"^(?! *//).*\bdown (--wipe|-v)\b", RegexOptions.Multiline)]
    private static partial Regex Deletion();
}
