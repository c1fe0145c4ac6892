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

    public string Logs(string side) => Path.Combine(path, $"logs-{side}");

    /// <summary>Creates the folders for the sides that will run.</summary>
    /// <exception cref="OptionException">They cannot be written, or a file that a run replaces is not from an earlier run.</exception>
    public void Prepare(IEnumerable<string> sides)
    {
        WritablePath.RequireFolder("output", path);
        RequireOwn(Page, file => File.ReadLines(file).Take(10).Contains(ScalePage.Title));
        foreach (var side in Sides) RequireOwn(FileOf(side), file => Parse(file) is not null);
        foreach (var side in sides) WritablePath.RequireFolder("output", Logs(side));
    }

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

    private static void RequireOwn(string file, Func<string, bool> isOwn)
    {
        var problem = $"\"{file}\" is not a result of this test and would be replaced; move it, or choose another folder";
        try
        {
            if (Path.Exists(file) && !isOwn(file)) throw new OptionException("output", problem);
        }
        catch (Exception e) when (e is JsonException or IOException or UnauthorizedAccessException)
        {
            throw new OptionException("output", problem, e);
        }
    }

    private static RunResult? Parse(string file) => JsonSerializer.Deserialize<RunResult>(File.ReadAllText(file), Json);

    private static void Write(string file, string text)
    {
        var temporary = $"{file}.{Environment.ProcessId}.new";
        File.WriteAllText(temporary, text);
        File.Move(temporary, file, overwrite: true);
    }

    private string FileOf(string side) => Path.Combine(path, side + ".json");

    private RunResult? Read(string side)
    {
        try
        {
            return File.Exists(FileOf(side)) ? Parse(FileOf(side)) : null;
        }
        catch (JsonException e)
        {
            Console.Error.WriteLine($"the page leaves out {FileOf(side)}: {e.Message}");
            return null;
        }
    }
}
