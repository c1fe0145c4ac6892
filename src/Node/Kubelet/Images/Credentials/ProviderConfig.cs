using System.Text.RegularExpressions;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Formats;

namespace MiniKube.Node.Kubelet.Images.Credentials;

/// <summary>One entry of a CredentialProviderConfig.</summary>
/// <param name="Folder">Contains the program, whose file name is <paramref name="Name"/>.</param>
internal sealed partial record ProviderConfig(string Folder, string Name, string ApiVersion, IReadOnlyList<string> MatchImages)
{
    public const string V1 = "credentialprovider.kubelet.k8s.io/v1";

    private static readonly string[] Versions = [V1, V1 + "alpha1", V1 + "beta1"];

    public string Program => Path.Join(Folder, Name);

    public TimeSpan? DefaultCacheDuration { get; init; }

    public IReadOnlyList<string> Args { get; init; } = [];

    public IReadOnlyList<(string Name, string Value)> Env { get; init; } = [];

    /// <summary>Null if the program gets no token of the pod's service account.</summary>
    public TokenAttributes? Token { get; init; }

    public bool Matches(ImageName image) => MatchImages.Select(pattern => pattern.Split('/', 2))
        .Any(parts => new RegistryKey(parts[0], parts is [_, var path] ? "/" + path : "").Matches(image));

    /// <summary>As in Kubernetes, the paths of the errors have no index.</summary>
    public IEnumerable<FieldError> Validate(FieldPath path)
    {
        var (name, version, images, duration) =
            (path.Child("name"), path.Child("apiVersion"), path.Child("matchImages"), path.Child("defaultCacheDuration"));
        if (Name.Length == 0) yield return FieldError.Required(name);
        if (Name.Contains('/')) yield return FieldError.Invalid(name, Name, "provider name cannot contain '/'");
        if (Name.Contains(' ')) yield return FieldError.Invalid(name, Name, "provider name cannot contain spaces");
        if (Name is "." or "..") yield return FieldError.Invalid(name, Name, $"provider name cannot be '{Name}'");
        if (ApiVersion.Length == 0) yield return FieldError.Required(version);
        else if (!Versions.Contains(ApiVersion)) yield return FieldError.NotSupported(version, ApiVersion, Versions);
        if (MatchImages.Count == 0) yield return FieldError.Required(images, "at least 1 item in matchImages is required");
        foreach (var pattern in MatchImages.Where(pattern => !ImagePattern().IsMatch(pattern)))
            yield return FieldError.Invalid(images, pattern, "match image is invalid: must be HOST[:PORT][/PATH], with * only in the host");
        if (DefaultCacheDuration is null) yield return FieldError.Required(duration);
        if (DefaultCacheDuration is { Ticks: < 0 } negative)
            yield return FieldError.Invalid(duration, GoDuration.Format(negative), "must be greater than or equal to 0");
        foreach (var error in Token?.Validate(path.Child("tokenAttributes"), ApiVersion) ?? []) yield return error;
    }

    [GeneratedRegex(@"\A(\[[0-9a-fA-F:]+\]|[^\s:/\[\]\\^{}|%]*)(:[0-9]*)?(/.*)?\z")]
    private static partial Regex ImagePattern();
}

/// <summary>What a provider is told about the service account of a pod.</summary>
internal sealed record TokenAttributes(string Audience, string CacheType, bool? RequireServiceAccount, string[] RequiredKeys,
    string[] OptionalKeys)
{
    private static readonly string[] CacheTypes = ["ServiceAccount", "Token"];

    /// <summary>Whether credentials are cached for one token, and not for all pods of the account.</summary>
    public bool IsCachedByToken => CacheType == "Token";

    public IEnumerable<FieldError> Validate(FieldPath path, string apiVersion)
    {
        var (required, cacheType) = (path.Child("requiredServiceAccountAnnotationKeys"), path.Child("cacheType"));
        if (Audience.Length == 0) yield return FieldError.Required(path.Child("serviceAccountTokenAudience"));
        if (RequireServiceAccount is null) yield return FieldError.Required(path.Child("requireServiceAccount"));
        if (apiVersion != ProviderConfig.V1)
            yield return FieldError.Forbidden(path, $"tokenAttributes is only supported for {ProviderConfig.V1} API version");
        if (RequireServiceAccount == false && RequiredKeys.Length > 0)
            yield return FieldError.Forbidden(required,
                "requireServiceAccount cannot be false when requiredServiceAccountAnnotationKeys is set");
        foreach (var error in Keys(required, RequiredKeys).Concat(Keys(path.Child("optionalServiceAccountAnnotationKeys"), OptionalKeys)))
            yield return error;
        if (RequiredKeys.Intersect(OptionalKeys).Order(StringComparer.Ordinal).ToArray() is [_, ..] both)
            yield return FieldError.Invalid(path, both, "annotation keys cannot be both required and optional");
        if (CacheType.Length == 0)
            yield return FieldError.Required(cacheType, "cacheType is required to be set when tokenAttributes is specified. "
                + $"Supported values are: {string.Join(", ", CacheTypes)}");
        else if (!CacheTypes.Contains(CacheType)) yield return FieldError.NotSupported(cacheType, CacheType, CacheTypes);
    }

    private static IEnumerable<FieldError> Keys(FieldPath path, string[] keys) => keys
        .SelectMany(key => FieldError.OfRule(path, key, NameRules.QualifiedName(key.ToLowerInvariant())))
        .Concat(keys.Where((key, i) => Array.IndexOf(keys, key) < i).Select(key => FieldError.Duplicate(path, key)));
}
