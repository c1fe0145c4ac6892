using System.Text.RegularExpressions;

namespace MiniKube.Testing.Local;

/// <summary>Separates a container's arguments from the words that name its program in the image.</summary>
internal static partial class PodArguments
{
    /// <summary>The container's arguments, without the leading words and the flags that the program already has.</summary>
    /// <returns>Null if they are inside a shell script.</returns>
    public static List<string>? For(LocalProgram program, IReadOnlyList<string> command, IReadOnlyList<string> arguments)
    {
        if (!program.UsePodArguments) return [];
        string[] words = [.. command, .. arguments];
        var namesProgram = command.Count > 0
            || (words is [['/', ..] first, ..] && Path.GetFileName(first) == Path.GetFileName(program.Program));
        if ((namesProgram ? AfterProgram(words) : words) is not { } all) return null;
        var given = program.Arguments.Select(Path.GetFileName).ToHashSet();
        var flags = program.Arguments.Select(FlagOf).OfType<string>().ToHashSet();
        var rest = new Queue<string>(all.SkipWhile(word => FlagOf(word) is null && given.Contains(Path.GetFileName(word))));
        List<string> kept = [];
        while (rest.TryDequeue(out var word))
        {
            if (FlagOf(word) is not { } flag || !flags.Contains(flag)) kept.Add(word);
            else if (!word.Contains('=') && rest.TryPeek(out var value) && FlagOf(value) is null) rest.Dequeue();
        }

        return kept;
    }

    private static string[]? AfterProgram(string[] words) => words switch
    {
        [] => [],
        ["exec", .. var rest] => AfterProgram(rest),
        [_, "--", .. var rest] => AfterProgram(rest), // an init, such as tini
        [var shell, ['-', ..] flags, var script, ..] when Path.GetFileName(shell) is "sh" or "bash" or "ash" && flags.Contains('c') =>
            script.Replace("\\\n", " ", StringComparison.Ordinal).Trim() is var line && PlainCommand().IsMatch(line)
                ? AfterProgram(line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
                : null,
        [var first, .. var rest] when Interpreter().IsMatch(Path.GetFileName(first)) =>
            [.. rest.SkipWhile((word, i) => word.StartsWith('-') || (i > 0 && rest[i - 1] is "-cp" or "-classpath")).Skip(1)],
        [_, .. var rest] => rest,
    };

    /// <summary>Go's flags mean the same with one dash as with two.</summary>
    private static string? FlagOf(string word) =>
        word.StartsWith('-') && word.TrimStart('-').Split('=')[0] is [var first, ..] name && char.IsLetter(first) ? name : null;

    [GeneratedRegex(@"^[\w./-]+( [\w ./:,=@%+-]*)?$")]
    private static partial Regex PlainCommand();

    [GeneratedRegex(@"^(java|dotnet|node|ruby|sh|bash|python[\d.]*)$")]
    private static partial Regex Interpreter();
}
