using System.Runtime.InteropServices;

namespace MiniKube.Native;

/// <summary>Gives the chosen program the settings of its own <c>runtimeconfig.json</c>. They are linked into the executable with
/// <c>deploy/native/start.c</c>, which has already applied those of the garbage collector.</summary>
internal static partial class LinkedSettings
{
    /// <summary>Must be called before anything reads the environment or uses the thread pool.</summary>
    /// <returns>The name of the program.</returns>
    public static string Apply()
    {
        RestoreEnvironment();
        while (NextSetting(out var key, out var value)) AppContext.SetData(Marshal.PtrToStringUTF8(key)!, Marshal.PtrToStringUTF8(value));
        AppContext.SetData("MiniKube.Texts", new Func<Stream>(OpenTexts));
        return Marshal.PtrToStringUTF8(ProgramName())!;
    }

    /// <summary>The examples, the manual and the licences, as a compressed tar archive.</summary>
    private static unsafe UnmanagedMemoryStream OpenTexts() => new((byte*)Texts(out var length), length);

    [LibraryImport("start", EntryPoint = "mk_texts")]
    private static partial nint Texts(out long length);

    [LibraryImport("start", EntryPoint = "mk_restore_environment")]
    private static partial void RestoreEnvironment();

    [LibraryImport("start", EntryPoint = "mk_next_setting")]
    [return: MarshalAs(UnmanagedType.U1)]
    private static partial bool NextSetting(out nint key, out nint value);

    [LibraryImport("start", EntryPoint = "mk_program_name")]
    private static partial nint ProgramName();
}
