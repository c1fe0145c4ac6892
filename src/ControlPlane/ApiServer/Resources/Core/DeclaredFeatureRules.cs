using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;

namespace MiniKube.ControlPlane.ApiServer.Resources.Core;

/// <summary>The features that a node declares are a sorted set of names. A stored list may keep its errors.</summary>
internal static class DeclaredFeatureRules
{
    public static void Check(IReadOnlyList<string> features, FieldErrors errors)
    {
        for (int i = 0; i < features.Count; i++)
        {
            FieldPath at = FieldPath.Of("status", "declaredFeatures").Index(i);
            int order = i == 0 ? 1 : string.CompareOrdinal(features[i], features[i - 1]);
            if (order == 0)
                errors.Add(FieldError.Duplicate(at, features[i]) with { OnlyIfNew = true });
            if (order < 0)
                errors.InvalidIfNew(at, features[i], "list must be sorted alphabetically");
            if (Complaint(features[i]) is { } complaint)
                errors.InvalidIfNew(at, features[i], $"invalid feature name \"{features[i]}\": {complaint}");
        }
    }

    private static string? Complaint(string name)
    {
        if (name.Length > NameRules.SubdomainMax)
            return $"must be no more than {NameRules.SubdomainMax} characters";
        return name.Split('/').All(IsSegment) && char.IsAsciiLetterUpper(name[0])
            ? null
            : "must start with an UpperCamelCase segment, with subsequent segments separated by '/' "
                + "(e.g., MyFeature or MyFeature/mySubFeature), and contain only alphanumeric characters and slashes";
    }

    private static bool IsSegment(string text) => text.Length > 0 && char.IsAsciiLetter(text[0]) && text.All(char.IsAsciiLetterOrDigit);
}
