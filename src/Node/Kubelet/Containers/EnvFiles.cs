using System.Text;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Limits;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>Reads the files of <c>fileKeyRef</c> for one start of a container. The pod has written them, so they are not trusted, and
/// errors do not quote them.</summary>
/// <param name="folderOf">The folder of an <c>emptyDir</c> volume of the pod, or null if there is no such volume.</param>
public sealed partial class EnvFiles(Func<string, string?> folderOf)
{
    private const int MaxFiles = 32, MaxBytes = 1024 * 1024, MaxLines = 10_000;

    public static readonly Limit Size = new("env-files", MaxBytes, "bytes")
    {
        Amount = "32 files, 1 MiB and 10,000 lines",
        Rule = "The files that a container names with fileKeyRef, together. Above it, the container does not start.",
        InKubernetes = "No limit.",
    };

    private readonly Dictionary<(string Volume, string Path), Dictionary<string, string>> _files = [];
    private long _bytes;
    private int _lines;

    /// <returns>Null if the selector is optional, and the file or the key is missing.</returns>
    /// <exception cref="ContainerConfigException">The value cannot be read.</exception>
    public string? ValueOf(FileKeySelector selector)
    {
        if (!_files.TryGetValue((selector.VolumeName, selector.Path), out var variables))
            _files[(selector.VolumeName, selector.Path)] = variables = Parse(Read(selector), selector.Path);
        return variables.TryGetValue(selector.Key, out var value) || selector.Optional == true
            ? value
            : throw new ContainerConfigException($"environment variable key \"{selector.Key}\" not found in file \"{selector.Path}\"");
    }

    /// <returns>Empty if the file does not exist.</returns>
    private string Read(FileKeySelector selector)
    {
        var folder = folderOf(selector.VolumeName)
            ?? throw new ContainerConfigException($"cannot find the volume \"{selector.VolumeName}\" referenced by FileKeyRef");
        try
        {
            if (_files.Count == MaxFiles)
                throw new IOException(Size.Refuse($"a container can use at most {MaxFiles} env files"));
            using var root = Inode.At(folder);
            using var found = InnerPath.Open(root, selector.Path.TrimStart('/'));
            using var file = found.OpenRead();
            var length = file.Length;
            _bytes += length;
            if (_bytes > MaxBytes)
                throw new IOException(Size.Refuse($"the env files of a container can have at most {MaxBytes} bytes"));
            var content = new byte[length];
            var read = file.ReadAtLeast(content, content.Length, throwOnEndOfStream: false);
            _lines += content.AsSpan().Count((byte)'\n');
            if (_lines > MaxLines)
                throw new IOException(Size.Refuse($"the env files of a container can have at most {MaxLines} lines"));
            return Encoding.UTF8.GetString(content, 0, read);
        }
        catch (FileNotFoundException)
        {
            return "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ContainerConfigException($"couldn't read env file \"{selector.Path}\": {e.Message}");
        }
    }

    /// <summary>The first definition of a name counts.</summary>
    private static Dictionary<string, string> Parse(string text, string path)
    {
        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        for (var at = 0; at < text.Length;)
        {
            if (Entry().Match(text, at) is not { Success: true } entry)
                throw new ContainerConfigException(
                    $"couldn't parse env file \"{path}\": line {text.AsSpan(0, at).Count('\n') + 1} must have the form NAME='value'");
            if (entry.Groups["name"].Success) variables.TryAdd(entry.Groups["name"].Value, entry.Groups["value"].Value);
            at += entry.Length;
        }
        return variables;
    }

    /// <summary>A line with an optional definition and an optional comment. A value can span lines. Nothing backtracks.</summary>
    [GeneratedRegex(@"\G(?>[ \t]*)(?:(?<name>(?>[^\s=#][^\s=]*))=(?:'(?<value>(?>[^'\0]*))')?)?(?>[ \t\r]*)(?>#[^\n]*)?(?:\n|\z)")]
    private static partial Regex Entry();
}
