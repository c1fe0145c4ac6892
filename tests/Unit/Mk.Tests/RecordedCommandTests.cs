using System.Text.RegularExpressions;

namespace MiniKube.Mk.Tests;

/// <summary>
/// Replays files with the output of kubectl 1.36. Each section begins with <c>-- TITLE --</c>. A title of one word is the last segment of a
/// path, and its text is the server's response. Any other title is a command line, and its text is what kubectl has printed.
/// </summary>
public abstract partial class RecordedCommandTests : ApiCommandTests
{
    protected static IEnumerable<string> Recordings(string folder) =>
        Directory.GetFiles(Folder(folder)).Select(file => Path.GetFileName(file)).Order(StringComparer.Ordinal);

    protected static Dictionary<string, string> Sections(string folder, string file) =>
        Title().Split(File.ReadAllText(Path.Join(Folder(folder), file))).Skip(1).Chunk(2).ToDictionary(pair => pair[0], pair => pair[1]);

    protected static IEnumerable<string> CommandLines(Dictionary<string, string> sections) =>
        sections.Keys.Where(title => title.Contains(' '));

    /// <param name="missing">The message of NotFound for a path that has no object.</param>
    protected void Serve(string group, string kind, Dictionary<string, string> sections, Func<string, string?>? missing = null)
    {
        ServeKind(group, kind, new(sections));
        var found = Api.Handler;
        Api.Handler = (http, body) => missing?.Invoke(http.Request.Path.Value!) is { } message
            ? FakeApi.StatusAsync(http, 404, "NotFound", message.Replace("\"", "\\\"", StringComparison.Ordinal))
            : found(http, body);
    }

    protected async Task<string> PrintedAsync(string line)
    {
        var (exitCode, output, error) = await RunAsync(line.Split(' '));
        return output + error + (exitCode == 0 ? "" : $"exit code {exitCode}\n");
    }

    private static string Folder(string name) => Path.Join(AppContext.BaseDirectory, name, "testdata");

    [GeneratedRegex(@"^-- (.+) --\n", RegexOptions.Multiline)]
    private static partial Regex Title();
}
