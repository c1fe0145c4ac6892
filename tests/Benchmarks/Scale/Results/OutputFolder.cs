using System.Text.Json;
using System.Text.Json.Serialization;

namespace MiniKube.Benchmarks.Scale.Results;

/// <summary>Keeps the latest result of each side, and one page for both. So the sides may run separately.</summary>
internal sealed class OutputFolder(string path)
{
    private static readonly string[] Sides = ["ours", "originals"];

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        Converters = { new JsonStringEnumConverter() },
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    public string Page => Path.Combine(path, "scale.html");

    /// <summary>A file that cannot be written is reported, and does not end the run.</summary>
    public void Save(string side, RunResult result)
    {
        try
        {
            Write(FileOf(side), JsonSerializer.Serialize(result, Json));
            Write(Page, ScalePage.Render([.. Sides.Select(key => key == side ? result : Read(key)).OfType<RunResult>()]));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"cannot write the results: {e.Message}");
        }
    }

    private static void Write(string file, string text)
    {
        File.WriteAllText(file + ".new", text);
        File.Move(file + ".new", file, overwrite: true);
    }

    private string FileOf(string side) => Path.Combine(path, side + ".json");

    private RunResult? Read(string side)
    {
        try
        {
            return File.Exists(FileOf(side)) ? JsonSerializer.Deserialize<RunResult>(File.ReadAllText(FileOf(side)), Json) : null;
        }
        catch (JsonException e)
        {
            Console.Error.WriteLine($"the page leaves out {FileOf(side)}: {e.Message}");
            return null;
        }
    }
}
