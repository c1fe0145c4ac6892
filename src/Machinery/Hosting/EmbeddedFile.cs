using System.Reflection;

namespace MiniKube.Machinery.Hosting;

/// <summary>Reads the scripts and other text files that a project embeds under their file names.</summary>
public static class EmbeddedFile
{
    /// <exception cref="FileNotFoundException">The project does not embed the file.</exception>
    public static string ReadText(this Assembly assembly, string name)
    {
        using var reader = new StreamReader(assembly.GetManifestResourceStream(name)
            ?? throw new FileNotFoundException($"{assembly.GetName().Name} does not contain {name}"));
        return reader.ReadToEnd();
    }
}
