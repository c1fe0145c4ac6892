using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>The 403 of admission.</summary>
internal static class AdmissionRefusals
{
    /// <summary><c>pods "x" is forbidden: why</c>. The prefix stands for a name that has yet to be generated.</summary>
    public static StatusException Forbidden(this AdmissionAttributes a, string why)
    {
        var name = a.ObjectName.Length > 0 ? a.ObjectName
            : a.Object?.Metadata.GenerateName is { Length: > 0 } prefix ? prefix
            : a.OldObject?.Metadata.Name ?? "Unknown";
        return ApiErrors.Forbidden(new GroupResource(a.Resource.Group, a.Resource.Resource), name, why);
    }
}
