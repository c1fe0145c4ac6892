using System.Text.RegularExpressions;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Commands.Verbs.Changing;

/// <summary>The variables that <c>mk set env</c> sets and removes. Of several values for a name, the first one counts.</summary>
internal sealed partial record EnvChanges(List<EnvVar> Set, List<string> Removed)
{
    /// <param name="input">The word <c>-</c> stands for its lines, without comments.</param>
    /// <exception cref="CommandException">A word is not a change, or two contradict each other.</exception>
    public static EnvChanges Parse(List<string> words, TextReader input)
    {
        var changes = new EnvChanges([], []);
        foreach (var word in words)
        {
            if (word == "-")
            {
                while (input.ReadLine() is { } line)
                {
                    if (line.Split('#')[0].Split('=', 2) is [var key, var text]) changes.Set.Add(Variable(key, text));
                }
            }
            else if (word.Split('=', 2) is [var name, var value])
            {
                changes.Set.Add(Name().IsMatch(name) ? Variable(name, value) : throw new CommandException(
                    $"{GoText.Quote(name)} is not a valid key name: a valid environment variable name must consist of alphabetic characters, digits, '_', '-', or '.', and must not start with a digit (e.g. 'my.env-name',  or 'MY_ENV.NAME',  or 'MyEnvName1', regex used for validation is '[-._a-zA-Z][-._a-zA-Z0-9]*')"));
            }
            else
            {
                changes.Removed.Add(word is [.. var removed, '-']
                    ? removed : throw new CommandException($"unknown environment variable: {word}"));
            }
        }

        return changes.Set.Exists(variable => changes.Removed.Contains(variable.Name))
            ? throw new CommandException("can not both modify and remove the same environment variable in the same command")
            : changes;
    }

    /// <summary>A variable as <c>--list</c> prints it.</summary>
    public static string Line(EnvVar variable) => variable.ValueFrom switch
    {
        null => $"{variable.Name}={variable.Value}",
        { ConfigMapKeyRef: { } map } => $"# {variable.Name} from configmap {map.Name}, key {map.Key}",
        { SecretKeyRef: { } secret } => $"# {variable.Name} from secret {secret.Name}, key {secret.Key}",
        { FieldRef: { } field } => $"# {variable.Name} from field path {field.FieldPath}",
        { ResourceFieldRef: { } field } =>
            $"# {variable.Name} from resource field {$"{field.ContainerName}/{field.Resource}".TrimStart('/')}",
        _ => $"# {variable.Name} from invalid valueFrom",
    };

    /// <summary>Adds more variables, and puts the prefix before the names of all that are set.</summary>
    public EnvChanges With(List<EnvVar> more, string? prefix) =>
        this with { Set = [.. Set.Concat(more).Select(variable => variable with { Name = prefix + variable.Name })] };

    /// <summary>The first variable of the container that would get another value.</summary>
    public EnvVar? Overwritten(Container container) => Set
        .Select(wanted => container.Env?.FirstOrDefault(v => v.Name == wanted.Name) is { } old && old.Value != wanted.Value ? old : null)
        .FirstOrDefault(old => old is not null);

    /// <summary>A variable keeps its place, because later ones can refer to it.</summary>
    public Container Apply(Container container)
    {
        HashSet<string> done = [.. Removed];
        List<EnvVar> variables = [];
        foreach (var old in (container.Env ?? []).Where(v => !done.Contains(v.Name)))
        {
            var newer = Set.Find(v => v.Name == old.Name);
            if (newer is not null) done.Add(old.Name);
            variables.Add(newer ?? old);
        }

        variables.AddRange(Set.Where(v => done.Add(v.Name)));
        return container with { Env = variables.Count > 0 ? variables : null };
    }

    private static EnvVar Variable(string name, string value) => new() { Name = name, Value = value.Length > 0 ? value : null };

    /// <summary>kubectl accepts fewer names than servers do.</summary>
    [GeneratedRegex(@"^(?!\.\z|\.\.)[-._a-zA-Z][-._a-zA-Z0-9]*\z")]
    private static partial Regex Name();
}
