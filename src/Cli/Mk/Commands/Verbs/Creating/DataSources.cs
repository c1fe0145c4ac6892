using System.CommandLine;
using System.Text;
using System.Text.Unicode;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Meta.Validation;

namespace MiniKube.Cli.Mk.Commands.Verbs.Creating;

/// <summary>The flags that give a ConfigMap or a Secret its keys and values. Errors are in kubectl's words.</summary>
internal sealed class DataSources(bool isSecret)
{
    private readonly Option<string[]> _literals = new("--from-literal")
    {
        Description = "key and value to add, as KEY=VALUE",
        HelpName = "PAIR",
    };
    private readonly Option<string[]> _files = new("--from-file")
    {
        Description = "file, optionally with its key as KEY=FILE, or a directory whose files are added",
        HelpName = "FILE",
    };
    private readonly Option<string[]> _environments = new("--from-env-file")
    {
        Description = "file with lines of the form KEY=VALUE",
        HelpName = "FILE",
    };

    public Command AddTo(Command command)
    {
        foreach (var option in (ReadOnlySpan<Option>)[_literals, _files, _environments]) command.Options.Add(option);
        return command;
    }

    /// <param name="name">The name of the object, for errors.</param>
    public Dictionary<string, byte[]> Read(ParseResult arguments, string name)
    {
        var (literals, files) = ((arguments.GetValue(_literals) ?? []).Select(Literal), Paths(arguments, _files).SelectMany(FromFile));
        Dictionary<string, byte[]> data = [];
        foreach (var (key, value) in (isSecret ? literals.Concat(files) : files.Concat(literals))
            .Concat(Paths(arguments, _environments).SelectMany(FromEnvFile)))
        {
            if (NameRules.ConfigKey(key) is { } problem)
            {
                throw new CommandException(
                    $"{GoText.Quote(key)} is not {(isSecret ? "valid key name for a Secret" : "a valid key name for a ConfigMap:")} {problem}");
            }

            if (data.TryAdd(key, value)) continue;
            throw new CommandException(isSecret
                ? $"cannot add key {key}, another key by that name already exists"
                : $"cannot add key \"{key}\", another key by that name already exists in {(Utf8.IsValid(data[key]) ? "Data" : "BinaryData")} for ConfigMap \"{name}\"");
        }

        return data;
    }

    public static byte[] Bytes(string file)
    {
        if (Directory.Exists(file)) throw new CommandException($"error reading {file}: is a directory");
        try
        {
            return File.ReadAllBytes(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CommandException($"error reading {file}: {(e is IOException ? "no such file or directory" : "permission denied")}");
        }
    }

    /// <summary>A comma separates files, unless it is part of the name of one that exists.</summary>
    private static IEnumerable<string> Paths(ParseResult arguments, Option<string[]> option) => (arguments.GetValue(option) ?? [])
        .SelectMany(source => Path.Exists(source.Split('=', 2)[^1]) ? [source] : CommaLists.Split([source]));

    private static (string Key, byte[] Value) Literal(string literal) => literal.Split('=', 2) is [[_, ..] key, var value]
        ? (key, Encoding.UTF8.GetBytes(value))
        : throw new CommandException($"invalid literal source {literal}, expected key=value");

    /// <summary>The links and folders in a folder are left out.</summary>
    private static IEnumerable<(string Key, byte[] Value)> FromFile(string source) => source.Split('=', 2) switch
    {
        [var folder] when Directory.Exists(folder) => Directory.EnumerateFiles(folder).Order(StringComparer.Ordinal)
            .Where(file => new FileInfo(file).LinkTarget is null).Select(file => (Path.GetFileName(file), Bytes(file))),
        [_, var file] when file.Contains('=', StringComparison.Ordinal) && !File.Exists(file) =>
            throw new CommandException("key names or file paths cannot contain '='"),
        ["", var file] => throw new CommandException($"key name for file path {file} missing"),
        [var key, ""] => throw new CommandException($"file path for key name {key} missing"),
        [_, var file] when Directory.Exists(file) => throw new CommandException("cannot give a key name for a directory path"),
        [var key, var file] => [(key, Bytes(file))],
        _ => [(Path.GetFileName(source), Bytes(source))],
    };

    /// <summary>A value is the rest of its line, with quotes and spaces. A key alone takes its value from the environment.</summary>
    private IEnumerable<(string Key, byte[] Value)> FromEnvFile(string file)
    {
        if (Directory.Exists(file)) throw new CommandException($"env {(isSecret ? "secret" : "config")} file cannot be a directory");
        var bytes = Bytes(file);
        if (!Utf8.IsValid(bytes)) throw new CommandException($"env file {file} contains invalid utf8 bytes");
        foreach (var line in Encoding.UTF8.GetString(bytes).TrimStart('\uFEFF').Split('\n').Select(l => l.TrimStart()))
        {
            if (line is "" or ['#', ..]) continue;
            var parts = (line.EndsWith('\r') ? line[..^1] : line).Split('=', 2);
            if (NameRules.ConfigKey(parts[0]) is { } problem)
                throw new CommandException($"{GoText.Quote(parts[0])} is not a valid key name: {problem}");
            yield return (parts[0],
                Encoding.UTF8.GetBytes(parts is [_, var value] ? value : Environment.GetEnvironmentVariable(parts[0]) ?? ""));
        }
    }
}
