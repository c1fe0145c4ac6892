namespace MiniKube.Machinery.Hosting.Options;

/// <summary>A flag or a configuration file is invalid. The message names the field, and never contains a key or a token.</summary>
public sealed class ConfigurationException(string message) : IOException(message);
