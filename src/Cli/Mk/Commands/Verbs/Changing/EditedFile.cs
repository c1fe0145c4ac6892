using System.Diagnostics;
using MiniKube.Cli.Mk.Resources;

namespace MiniKube.Cli.Mk.Commands.Verbs.Changing;

/// <summary>The temporary file of <c>mk edit</c>. Only its owner can read it, because it may contain a Secret.</summary>
internal sealed class EditedFile(string extension)
{
    private const string Header = """
        # Please edit the object below. Lines beginning with a '#' will be ignored,
        # and an empty file will abort the edit. If an error occurs while saving this file will be
        # reopened with the relevant failures.
        #

        """;

    public string Path { get; } = System.IO.Path.Combine(System.IO.Path.GetTempPath(), $"mk-edit-{Guid.NewGuid():N}.{extension}");

    /// <summary>Whether the file has a change of the user's that would be lost with it.</summary>
    public bool HasChanges { get; private set; }

    /// <summary>Comments further down are kept: in a block of text, they are data.</summary>
    public static string WithoutHeader(string text) => string.Join('\n', text.Split('\n').SkipWhile(line => line.StartsWith('#')));

    /// <summary>Shows the text in the editor, below the problems of the last attempt.</summary>
    /// <returns>What the user has saved, without the comments at its top.</returns>
    /// <exception cref="CommandException">The editor has failed.</exception>
    public async Task<string> EditAsync(string text, IEnumerable<string> problems, CancellationToken cancellationToken)
    {
        var comments = string.Concat(problems.Select(p => string.Concat(p.Split('\n').Select(line => $"# {line}\n")) + "#\n"));
        var options = new FileStreamOptions
        {
            Mode = FileMode.Create,
            Access = FileAccess.Write,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        await using (var writer = new StreamWriter(Path, options))
            await writer.WriteAsync(extension == "json" ? text : Header + comments + text, CancellationToken.None);

        // The variable is a command with arguments, such as `code --wait`. The file's name is not part of the shell's text.
        var editor = Variable("KUBE_EDITOR") ?? Variable("EDITOR") ?? "vi";
        var exitCode = await ForegroundProgram.RunAsync(new ProcessStartInfo("/bin/sh", ["-c", $"{editor} \"$1\"", "sh", Path]));
        var saved = WithoutHeader(await File.ReadAllTextAsync(Path, cancellationToken));
        HasChanges |= saved != text;
        return exitCode == 0 ? saved : throw new CommandException($"there was a problem with the editor \"{editor}\"");
    }

    private static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;
}
