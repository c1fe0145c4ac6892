using MiniKube.Cli.Mk.Parsing;

namespace MiniKube.Cli.Mk.Commands.Handover;

/// <summary>A command line as kubectl would read it.</summary>
/// <param name="Path">The words that name the command; empty if kubectl has no such command.</param>
/// <param name="Arguments">The other words before <c>--</c> that are neither flags nor their values.</param>
internal sealed record KubectlLine(KubectlCommand Command, IReadOnlyList<string> Path, IReadOnlyList<TypedFlag> Flags,
    IReadOnlyList<string> Arguments)
{
    public static KubectlLine Parse(IReadOnlyList<string> words)
    {
        List<string> rest = [.. words is ["help", ..] ? words.Skip(1) : words];
        var command = KubectlCommand.ReadRoot();
        List<string> path = [];
        for (var i = 0; i < rest.Count && rest[i] != "--"; i++)
        {
            if (rest[i].StartsWith('-'))
            {
                // Before the command is known, kubectl assumes that a flag has a value.
                if (rest[i] is ['-', _] or ['-', '-', ..] && !rest[i].Contains('=') && !command.IsSwitch(rest[i])) i++;
                continue;
            }

            if (command.Subcommand(rest[i]) is not { } next) break;
            command = next;
            path.Add(rest[i]);
            rest.RemoveAt(i--);
        }

        List<TypedFlag> flags = [];
        List<string> arguments = [];
        var left = new Queue<string>(rest);
        while (left.TryDequeue(out var word) && word != "--")
        {
            if (word is ['-', '-', ..]) flags.Add(Long(command, word, left));
            else if (word is ['-', _, ..]) flags.AddRange(Short(command, word, left));
            else arguments.Add(word);
        }

        return new KubectlLine(command, path, flags, arguments);
    }

    public string? ValueOf(params string[] names) => Flags.LastOrDefault(f => names.Contains(f.Name))?.Value;

    private static TypedFlag Long(KubectlCommand command, string word, Queue<string> left) => word.Split('=', 2) is [var name, var value]
        ? new TypedFlag(name, value, word)
        : new TypedFlag(word, command.Has(word) && !command.IsSwitch(word) && left.TryDequeue(out var next) ? next : null, word);

    private static IEnumerable<TypedFlag> Short(KubectlCommand command, string word, Queue<string> left)
    {
        for (var at = 1; at < word.Length; at++)
        {
            var (name, tail) = ("-" + word[at], word[(at + 1)..]);
            if (command.IsSwitch(name) && !tail.StartsWith('='))
            {
                yield return new TypedFlag(name, null, word);
                continue;
            }

            var value = tail.Length == 0 && command.Has(name) && left.TryDequeue(out var next) ? next : tail.TrimStart('=');
            yield return new TypedFlag(name, value, word);
            yield break;
        }
    }
}

/// <param name="Word">The word that contains the flag, such as <c>-it</c>.</param>
internal sealed record TypedFlag(string Name, string? Value, string Word);
