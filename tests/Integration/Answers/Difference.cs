using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace MiniKube.Integration.Tests.Answers;

/// <summary>How our answer to a request differs from the recorded one. Only the most important difference is named.</summary>
internal sealed partial record Difference(string Request, string Cause, string Theirs, string Ours)
{
    /// <summary>Lists the requests whose answers are known to differ.</summary>
    public static string KnownFile => $"{Recording.Folder}/different.txt";

    public static Difference? Between(Exchange recorded, JsonNode ours)
    {
        JsonNode theirs = recorded.Answer;
        if (JsonNode.DeepEquals(theirs, ours)) return null;
        var (theirCode, ourCode) = ((int)theirs["code"]!, (int)ours["code"]!);
        if (theirCode != ourCode) return new(recorded.Request.Name, $"{ourCode} instead of {theirCode}", Message(theirs), Message(ours));
        if (Message(theirs) != Message(ours))
            return new(recorded.Request.Name, MessageCause(Message(theirs), Message(ours), ourCode), Message(theirs), Message(ours));
        var (path, their, our) = Leaves(theirs, ours, "").First();
        string cause = path.Contains("managedFields", StringComparison.Ordinal) ? "managed fields" : path.Split('/')[1];
        return new(recorded.Request.Name, cause, $"{path}: {their?.ToJsonString()}", $"{path}: {our?.ToJsonString()}");
    }

    public override string ToString() => $"{Request}\n  theirs: {Theirs}\n  ours:   {Ours}";

    private static string MessageCause(string theirs, string ours, int code) =>
        GoMarks().IsMatch(theirs) && Values().Replace(theirs, "") == Values().Replace(ours, "")
            ? "message: the same errors, but with values, names or diffs of Go's internal types"
            : $"message of {code}";

    [GeneratedRegex(@"\{""[A-Z]| @@ -| of type v1\.")]
    private static partial Regex GoMarks();

    [GeneratedRegex(@"(?<=value: )\[?\{.*?\}\]?(?=: )| (@@ -|-\t).*| of type \S+$")]
    private static partial Regex Values();

    private static string Message(JsonNode answer) =>
        (int)answer["code"]! < 400 ? "" : $"{(answer["body"] as JsonObject)?["message"] ?? answer["body"]}".ReplaceLineEndings(" ");

    private static IEnumerable<(string Path, JsonNode? Theirs, JsonNode? Ours)> Leaves(JsonNode? theirs, JsonNode? ours, string path) =>
        (theirs, ours) switch
        {
            _ when JsonNode.DeepEquals(theirs, ours) => [],
            (JsonObject a, JsonObject b) => a.Concat(b).Select(m => m.Key).Distinct().OrderBy(key => key == "metadata")
                .SelectMany(key => Leaves(a[key], b[key], $"{path}/{key}")).DefaultIfEmpty((path, a, b)),
            (JsonArray a, JsonArray b) when a.Count == b.Count => a.SelectMany((item, i) => Leaves(item, b[i], $"{path}/{i}")),
            _ => [(path, theirs, ours)],
        };
}
