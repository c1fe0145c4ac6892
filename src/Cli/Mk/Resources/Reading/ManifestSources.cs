using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Machinery.Portability;

namespace MiniKube.Cli.Mk.Resources.Reading;

/// <summary>What <c>-f</c> names: files, folders, patterns, URLs and standard input.</summary>
public static partial class ManifestSources
{
    public const string StandardInput = "-";
    private const int MaxDownloadAttempts = 3;

    /// <summary>Replaces lists, patterns and folders by their files, in kubectl's order.</summary>
    /// <exception cref="CommandException">A path does not exist, or there is no file at all.</exception>
    public static IReadOnlyList<string> Expand(IEnumerable<string> sources, bool recursive)
    {
        var named = Split(sources);
        List<string> files = [.. Paths(named).SelectMany(s => s == StandardInput ? [s] : Files(s, recursive))];
        return files.Count > 0 ? files : throw new CommandException(
            $"error reading [{string.Join(' ', named)}]: recognized file extensions are [.json .yaml .yml]");
    }

    /// <summary>As <see cref="Expand"/>, but leaves folders as they are.</summary>
    /// <exception cref="CommandException">A path does not exist.</exception>
    public static IReadOnlyList<string> Resolve(IEnumerable<string> sources) => [.. Paths(Split(sources))];

    /// <summary>The bytes of a file, a URL or standard input.</summary>
    public static Stream Open(string source) =>
        source == StandardInput ? Parsing.StandardInput.Open() : IsUrl(source) ? Download(source) : File.OpenRead(source);

    /// <summary>The text of a result of <see cref="Expand"/>: UTF-8, unless a byte order mark says otherwise.</summary>
    /// <exception cref="CommandException">It cannot be read.</exception>
    public static string ReadText(string source)
    {
        try
        {
            using var bytes = Open(source);
            using var reader = new StreamReader(bytes, Encoding.UTF8, detectEncodingFromByteOrderMarks: true);
            return reader.ReadToEnd();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CommandException($"open {source}: {e.Message}");
        }
    }

    private static List<string> Split(IEnumerable<string> sources)
    {
        List<string> named = [.. sources.SelectMany(s => Path.Exists(s) ? [s] : CommaLists.Split([s]))];
        if (named.Count == 0) throw new CommandException("must specify one of -f and -k");
        if (named.Count(s => s == StandardInput) > 1) throw new CommandException("standard input cannot be used for multiple arguments");
        return named;
    }

    private static IEnumerable<string> Paths(List<string> named) =>
        named.SelectMany(s => s == StandardInput || IsUrl(s) ? [s] : Matches(s));

    private static bool IsUrl(string source) =>
        source.StartsWith("http://", StringComparison.Ordinal) || source.StartsWith("https://", StringComparison.Ordinal);

    private static IEnumerable<string> Files(string path, bool recursive) =>
        Directory.Exists(path) ? FilesIn(WithoutDots(path), recursive) : [path];

    /// <summary>Links to folders are not followed.</summary>
    private static IEnumerable<string> FilesIn(string folder, bool recursive) => Entries(folder).SelectMany(entry => entry switch
    {
        DirectoryInfo => recursive && entry.LinkTarget is null ? FilesIn(Path.Join(folder, entry.Name), recursive) : [],
        { Extension: ".yaml" or ".yml" or ".json" } => [Path.Join(folder, entry.Name)],
        _ => [],
    });

    private static IEnumerable<FileSystemInfo> Entries(string folder) =>
        new DirectoryInfo(folder.Length == 0 ? "." : folder).EnumerateFileSystemInfos().OrderBy(e => e.Name, StringComparer.Ordinal);

    private static string WithoutDots(string path) =>
        (path.StartsWith('/') ? "/" : "") + string.Join('/', path.Split('/').Where(part => part is not ("" or ".")));

    /// <summary>Expands <c>*</c>, <c>?</c> and <c>[a-z]</c> in each part of a path, unless the path exists as it is.</summary>
    private static List<string> Matches(string pattern)
    {
        if (Path.Exists(pattern)) return [pattern];
        List<string> found = [pattern.StartsWith('/') ? "/" : ""];
        foreach (var part in WithoutDots(pattern).Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            var name = part.AsSpan().ContainsAny(@"*?[\") ? NamePattern(part, pattern) : null;
            found = [.. found.Where(folder => folder.Length == 0 || Directory.Exists(folder)).SelectMany(folder =>
                (name is null ? [part] : Entries(folder).Select(e => e.Name).Where(n => name.IsMatch(n)))
                    .Select(n => Path.Join(folder, n)))];
        }

        found.RemoveAll(path => !Path.Exists(path));
        return found.Count > 0 ? found : throw new CommandException($"the path \"{pattern}\" does not exist");
    }

    private static Regex NamePattern(string part, string pattern)
    {
        var expression = PatternPiece().Replace(part, piece => piece.Value switch
        {
            "*" => ".*",
            "?" => ".",
            ['\\', var literal] => Regex.Escape(literal.ToString()),
            ['[', ..] or "\\" => piece.Value,
            var literal => Regex.Escape(literal),
        });
        try
        {
            return new Regex($"^{expression}\\z", RegexOptions.Singleline | RegexOptions.NonBacktracking);
        }
        catch (Exception e) when (e is ArgumentException or NotSupportedException)
        {
            throw new CommandException($"pattern \"{pattern}\" is not valid: syntax error in pattern");
        }
    }

    /// <summary>Tries again after a failed connection or an error of the server.</summary>
    private static Stream Download(string url)
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out var address))
            throw new CommandException($"the URL passed to filename \"{url}\" is not valid");
        SystemAuthorities.Require();
        using var client = new HttpClient(
            new SocketsHttpHandler { ConnectCallback = HttpConnections.ConnectAsync, Proxy = EnvironmentProxy.OfProcess });
        client.DefaultRequestHeaders.UserAgent.ParseAdd("mk");
        for (var attempt = 1; ; attempt++, Thread.Sleep(TimeSpan.FromSeconds(1)))
        {
            try
            {
                using var request = new HttpRequestMessage(HttpMethod.Get, address);
                var response = client.Send(request);
                if (response.StatusCode == HttpStatusCode.OK) return response.Content.ReadAsStream();
                var code = (int)response.StatusCode;
                if (code < 500 || attempt == MaxDownloadAttempts)
                    throw new CommandException(
                        $"unable to read URL \"{url}\", server reported {code} {response.ReasonPhrase}, status code={code}");
            }
            catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
            {
                if (attempt == MaxDownloadAttempts)
                    throw new CommandException($"unable to read URL \"{url}\": {e.GetBaseException().Message}");
            }
        }
    }

    [GeneratedRegex(@"\\.|\[(\\.|[^\]])+\]|.", RegexOptions.Singleline)]
    private static partial Regex PatternPiece();
}
