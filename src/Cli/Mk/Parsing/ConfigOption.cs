using System.CommandLine;
using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Cli.Mk.Parsing;

/// <summary><c>--config</c>: a YAML file with the other options of its command. Its entries become words of the command line before
/// the command runs, so they mean the same and get the same checks.</summary>
internal sealed class ConfigOption : Option<string[]>
{
    public ConfigOption() : base("--config")
    {
        Description = "YAML file whose keys are the names of these options; can be repeated, and the command line takes precedence";
        HelpName = "FILE";
    }

    /// <summary>The entries that the command line does not override, as <c>--NAME=VALUE</c>. They belong before its words.</summary>
    /// <exception cref="CommandException">A file cannot be read, or has a mistake.</exception>
    public IReadOnlyList<string> ReadWords(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        Dictionary<Option, List<string>> values = [];
        foreach (var file in parsed.GetValue(this) ?? [])
        {
            foreach (var (key, value) in WithoutK3sKeys(Read(file), file))
            {
                var option = command.Options.FirstOrDefault(o => o != this && o.Aliases.Append(o.Name).Contains("--" + key))
                    ?? throw Mistake(file, $"unknown key \"{key}\"; the keys are the options in `mk {command.Name} --help`, without --");
                var texts = Texts(option, value)?.ToList() ?? throw Mistake(file, $"\"{key}\" must be {Expected(option)}");
                values[option] = [.. Surviving(option, values.GetValueOrDefault(option) ?? [], texts), .. texts];
            }
        }

        List<string> words = [];
        foreach (var (option, texts) in values)
        {
            var typed = parsed.GetResult(option) is { Implicit: false } given ? given.Tokens.Select(token => token.Value).ToList() : null;
            words.AddRange((typed is null ? texts : Surviving(option, texts, typed)).Select(text => $"{option.Name}={text}"));
        }

        return words;
    }

    /// <summary>The earlier values of an option that stay when a later file or the command line has the option too.</summary>
    private static IEnumerable<string> Surviving(Option option, List<string> earlier, List<string> later)
    {
        if (option is not Option<string[]> || later.Contains(ListChange.None))
            return [];

        return option.Name switch
        {
            "--controllers" => FlagMerge.MergeControllers(ListChange.Split(earlier), ListChange.Split(later))
                .Except(ListChange.Split(later)),
            "--load-balancer-pool" when earlier.Concat(later).Contains("nodes") => [],
            _ when option.Name.EndsWith("-arg", StringComparison.Ordinal) =>
                earlier.Where(flag => !later.Exists(value => FlagMerge.Replaces(value, flag))),
            _ => earlier,
        };
    }

    /// <summary>Turns the two switches of k3s's hardening guide into what they mean here.</summary>
    private static JsonObject WithoutK3sKeys(JsonObject entries, string file)
    {
        if (entries.Remove("secrets-encryption", out var encrypts) && encrypts?.ToString() != "true")
            throw Mistake(file, "\"secrets-encryption\" must be true, because Secrets are always encrypted");
        if (!entries.Remove("protect-kernel-defaults", out var protects)) return entries;
        if (protects?.ToString() is not ("true" or "false")) throw Mistake(file, "\"protect-kernel-defaults\" must be true or false");
        entries.Remove("kubelet-arg", out var given);
        var flags = given as JsonArray ?? (given is null ? [] : [given]);
        flags.Add((JsonNode)$"protect-kernel-defaults={protects}");
        entries["kubelet-arg"] = flags;
        return entries;
    }

    /// <summary>Null if the value does not fit the option.</summary>
    private static IEnumerable<string>? Texts(Option option, JsonNode? value) => (option, value) switch
    {
        (Option<bool> or Option<bool?>, _) => value?.ToString() is ("true" or "false") and var text ? [text] : null,
        (_, JsonValue) => [value.ToString()],
        // Names of the API can only be added. Every other list can be cleared.
        (Option<string[]>, JsonArray { Count: 0 }) when option.Name != "--tls-san" => ["none"],
        (Option<string[]>, JsonArray list) when list.All(item => item is JsonValue) => list.Select(item => item!.ToString()),
        _ => null,
    };

    private static string Expected(Option option) => option switch
    {
        Option<bool> or Option<bool?> => "true or false",
        Option<string[]> => $"{option.HelpName}, or a list of such values",
        _ => "a single value",
    };

    private static JsonObject Read(string file)
    {
        try
        {
            var text = File.Exists(file) ? File.ReadAllText(file) : throw Mistake(file, "there is no such file");
            var documents = YamlDocuments.Parse(text);
            if (documents is []) return [];
            if (documents is not [JsonObject entries]) throw Mistake(file, "it must be one YAML document that maps options to values");
            List<string> repeated = [];
            _ = YamlDocuments.ToJson(Encoding.UTF8.GetBytes(text), repeated);
            return repeated is [var first, ..] ? throw Mistake(file, first) : entries;
        }
        catch (Exception e) when (e is DecodeException or IOException or UnauthorizedAccessException)
        {
            throw Mistake(file, e.Message);
        }
    }

    private static CommandException Mistake(string file, string text) => new($"--config {file}: {text}");
}
