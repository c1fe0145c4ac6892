using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;

/// <summary>Only the Kubernetes project defines APIs in the groups of its domains. A definition in one of them must have an annotation with
/// the URL of its approval, or a text that starts with "unapproved".</summary>
/// <param name="Reason">Of the condition <see cref="Condition"/>, like the message.</param>
internal sealed record ApiApproval(bool IsApproved, string Reason, string Message)
{
    public const string Annotation = "api-approved.kubernetes.io";
    public const string Condition = "KubernetesAPIApprovalPolicyConformant";
    public const string Missing = "MissingAnnotation";
    public const string Invalid = "InvalidAnnotation";

    private const string Rule = "protected groups must have approval annotation";
    private const string See = ", see https://github.com/kubernetes/enhancements/pull/1111";

    /// <returns>Null for other groups.</returns>
    public static ApiApproval? Of(CustomResourceDefinition definition)
    {
        if (!IsProtected(definition.Spec!.Group))
            return null;
        string text = definition.Metadata?.Annotations?.GetValueOrDefault(Annotation) ?? "";
        if (text.Length == 0)
            return new ApiApproval(false, Missing, $"{Rule} \"{Annotation}\"{See}");
        if (text.StartsWith("unapproved", StringComparison.Ordinal))
            return new ApiApproval(false, "UnapprovedAnnotation", $"not approved: \"{text}\"");
        return Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url.Host.Length > 0
            ? new ApiApproval(true, "ApprovedAnnotation", $"approved in {text}")
            : new ApiApproval(false, Invalid, $"{Rule} with either a URL or a reason starting with \"unapproved\"{See}");
    }

    private static bool IsProtected(string group) => $".{group}".EndsWith(".k8s.io", StringComparison.Ordinal)
        || $".{group}".EndsWith(".kubernetes.io", StringComparison.Ordinal);
}
