using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace MiniKube.Machinery.Api.Meta;

/// <summary>Windows has its own names for time zones. .NET maps those of the time zone database to them only if it may use cultures, which
/// would change how texts are compared. This asks the ICU library of the system directly.</summary>
[SupportedOSPlatform("windows")]
internal static partial class WindowsTimeZones
{
    private const int MaxNameLength = 128;

    /// <summary>Windows' name for a zone such as <c>Europe/Berlin</c>. Null if it has none, or if there is no ICU.</summary>
    public static string? NameOf(string name)
    {
        if (name is "UTC" or "Etc/UTC") return "UTC";
        try
        {
            var (mapped, status) = (new char[MaxNameLength], 0);
            var length = Map(name, name.Length, mapped, mapped.Length, ref status);
            return status <= 0 && length > 0 ? new string(mapped, 0, length) : null; // a negative status is a warning
        }
        catch (Exception e) when (e is DllNotFoundException or EntryPointNotFoundException)
        {
            return null;
        }
    }

    [LibraryImport("icu.dll", EntryPoint = "ucal_getWindowsTimeZoneID", StringMarshalling = StringMarshalling.Utf16)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int Map(string name, int length, [Out] char[] mapped, int capacity, ref int status);
}
