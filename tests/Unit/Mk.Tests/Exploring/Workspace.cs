using System.CommandLine;
using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Exploring;

namespace MiniKube.Mk.Tests.Exploring;

/// <summary>A folder with the files of a user.</summary>
internal sealed class Workspace : IDisposable
{
    public const string Map = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}";

    public string Root { get; } = Directory.CreateTempSubdirectory("mk-explore-").FullName;

    public string At(string name) => Path.Combine(Root, name);

    public string Write(string name, string text = Map, bool isExecutable = false)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(At(name))!);
        File.WriteAllText(At(name), text);
        if (isExecutable) File.SetUnixFileMode(At(name), UnixFileMode.UserRead | UnixFileMode.UserExecute);
        return At(name);
    }

    /// <summary>Reads a command line of <c>mk explore</c>, with a valid <c>-f</c> before it.</summary>
    public Task<ExploreInput> ReadAsync(params string[] words)
    {
        var (flags, command) = (new ExploreFlags(), new Command("explore"));
        flags.AddTo(command);
        var parsed = CommandRunner.Parse([command], ["explore", "-f", Write("install.yaml"), .. words]);
        return flags.ReadAsync(parsed, new ManifestReader(kubectl: null), CancellationToken.None);
    }

    public void Dispose() => Directory.Delete(Root, recursive: true);
}
