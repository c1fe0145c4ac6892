using System.Text;
using System.Text.Json;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Core;

public static class SecretResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<Secret>(),
        Strategy = new SecretStrategy(),
        Printer = new SecretTable(),
    };
}

/// <summary>Converts stringData of secrets to data and checks the keys that the type requires. No message ever contains a value.</summary>
public sealed class SecretStrategy : DefaultingStrategy<Secret>
{
    private const string AccountAnnotation = "kubernetes.io/service-account.name";

    private static readonly FieldPath Data = FieldPath.Of("data");

    public override IReadOnlyDictionary<string, Func<JsonElement, string>> SelectableFields { get; } = Selectable.Of("type");

    public override IEnumerable<string> Warn(RequestContext c, ApiObject obj) =>
        obj.As<Secret>() is { Type: "kubernetes.io/tls", Data: { } data }
            && TlsKeyPair.Problem(data.GetValueOrDefault("tls.crt"), data.GetValueOrDefault("tls.key")) is { } problem ? [problem] : [];

    protected override Secret Default(Secret obj)
    {
        if (obj.StringData is null)
            return obj;
        var data = new Dictionary<string, byte[]>(obj.Data ?? new Dictionary<string, byte[]>(), StringComparer.Ordinal);
        foreach ((string key, string value) in obj.StringData)
            data[key] = Encoding.UTF8.GetBytes(value);
        return obj with { Data = data, StringData = null };
    }

    protected override void Validate(RequestContext c, Secret obj, FieldErrors errors)
    {
        foreach (string key in obj.Data?.Keys ?? [])
            errors.Rule(Data.Key(key), key, NameRules.ConfigKey(key));
        if (obj.Data?.Values.Sum(v => v.LongLength) > DataRules.MaxSize)
            errors.Add(FieldError.TooLong(Data, DataRules.MaxSize));
        CheckType(obj, errors);
    }

    protected override void ValidateUpdate(RequestContext c, Secret obj, Secret old, FieldErrors errors)
    {
        errors.Same(FieldPath.Of("type"), obj.Type, old.Type);
        if (old.Immutable == true)
        {
            DataRules.StaysImmutable(obj.Immutable, errors);
            DataRules.StaysSame(Data, obj.Data, old.Data, errors);
        }
        Validate(c, obj, errors);
    }

    private static void CheckType(Secret obj, FieldErrors errors)
    {
        switch (obj.Type)
        {
            case "kubernetes.io/service-account-token":
                if (string.IsNullOrEmpty(obj.Annotations.GetValueOrDefault(AccountAnnotation)))
                    errors.Required(FieldPath.Of("metadata", "annotations").Key(AccountAnnotation));
                break;
            case "kubernetes.io/dockercfg":
                Json(obj, ".dockercfg", errors);
                break;
            case "kubernetes.io/dockerconfigjson":
                Json(obj, ".dockerconfigjson", errors);
                break;
            case "kubernetes.io/basic-auth" when obj.Data?.ContainsKey("username") != true && obj.Data?.ContainsKey("password") != true:
                errors.Required(Data.Key("username"));
                errors.Required(Data.Key("password"));
                break;
            case "kubernetes.io/ssh-auth" when !(obj.Data?.GetValueOrDefault("ssh-privatekey")?.Length > 0):
                errors.Required(Data.Key("ssh-privatekey"));
                break;
            case "kubernetes.io/tls":
                foreach (string key in new[] { "tls.crt", "tls.key" })
                    if (obj.Data?.ContainsKey(key) != true)
                        errors.Required(Data.Key(key));
                break;
        }
    }

    private static void Json(Secret obj, string key, FieldErrors errors)
    {
        if (obj.Data?.GetValueOrDefault(key) is not { } bytes)
        {
            errors.Required(Data.Key(key));
            return;
        }
        try
        {
            var reader = new Utf8JsonReader(bytes); // a document would leave large buffers in the array pool
            while (reader.Read())
                reader.Skip();
        }
        catch (JsonException)
        {
            errors.Invalid(Data.Key(key), "<secret contents redacted>", "invalid character looking for beginning of value");
        }
    }
}
